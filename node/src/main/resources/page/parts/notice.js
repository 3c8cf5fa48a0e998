import {html} from './html.js';
import {change, state} from './state.js';

const KEPT = 'staffetta-patience';

/** Seconds in which one reads a notice and may change one's mind, as the reader wants it. */
export const patience = () => Number(localStorage.getItem(KEPT)) || 10;
export const choosePatience = (/** @type {string} */ seconds) => localStorage.setItem(KEPT, seconds);

/** @typedef {{text: string, action?: string, run?: () => void, kind?: 'lasting' | 'busy'}} Notice */

let end = 0;

/**
 * Says something for a while, at the foot of the page, perhaps with a way back.
 * @param {string} text
 * @param {string=} action
 * @param {(() => void)=} run
 * @param {Notice['kind']=} kind a lasting notice stays until it is closed, and a busy one until the next replaces it
 */
export function notify(text, action, run, kind) {
  const notice = {text, action, run, kind};
  clearTimeout(end);
  end = kind ? 0 : setTimeout(() => change({notice: null}), patience() * 1000);
  change({notice});
  return notice;
}

/** Does what the latest notice offers, as its button does. */
export const takeBack = () => follow(state.notice ?? state.failures?.at(-1));

function follow(/** @type {Notice | undefined} */ notice) {
  if (notice?.run) {
    close(notice);
    notice.run();
  }
}

/** Says that something failed. No later notice replaces this one: it stays beside them until it is closed. */
export const reportFailure = (/** @type {Notice} */ notice) => change({failures: [...state.failures ?? [], {...notice, kind: 'lasting'}]});

function close(/** @type {Notice} */ notice) {
  change({notice: state.notice === notice ? null : state.notice, failures: state.failures?.filter((/** @type {Notice} */ each) => each !== notice)});
}

const oneView = (/** @type {Notice} */ notice) => html`<div class="notice" aria-busy=${notice.kind === 'busy'}>
  <span>${notice.text}</span>
  ${notice.action ? html`<button @click=${() => follow(notice)}>${notice.action}</button>` : ''}
  ${notice.kind === 'lasting' ? html`<button @click=${() => close(notice)}>OK</button>` : ''}
</div>`;

export const noticeView = (/** @type {Notice | null} */ notice) => html`<div class="notices" role="status" aria-live="polite">${state.isIn ? state.failures?.map(oneView) : ''}${notice ? oneView(notice) : ''}</div>`;
