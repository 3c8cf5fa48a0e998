import {takeBack} from '../parts/notice.js';
import {change, state} from '../parts/state.js';
import * as actions from './actions.js';
import {lastLetter} from './conversation.js';
import {answer, forward, write} from './draft.js';
import {folderOf} from './mailboxes.js';
import {askWhere, choose, seen, toRow} from './list.js';
import {ensure} from './mails.js';
import {folderLink, go, here, threadLink} from './place.js';

/** The conversation so many rows further. */
function step(/** @type {number} */ rows) {
  const {list, thread} = state;
  const at = list.rows.findIndex((/** @type {any} */ row) => row?.id === (here().thread || state.cursor));
  const next = Math.max(0, Math.min(list.total - 1, at < 0 ? 0 : at + rows));
  const row = list.rows[next];
  if (row) {
    change({cursor: row.id});
    toRow(next);
    ensure(seen);
    if (thread) {
      go(threadLink(row.id), false);
    }
  }
}

const answered = (/** @type {(letter: any) => unknown} */ run) => () => {
  const letter = lastLetter();
  letter && run(letter);
};

/** What a key does, as people know it. @type {Record<string, () => unknown>} */
const KEYS = {
  j: () => step(1),
  k: () => step(-1),
  o: () => state.cursor && go(threadLink(state.cursor)),
  u: () => go(threadLink('')),
  x: () => (here().thread || state.cursor) && choose(here().thread || state.cursor),
  c: () => write(),
  r: answered((letter) => answer(letter, false)),
  a: answered((letter) => answer(letter, true)),
  f: answered(forward),
  e: actions.archive,
  '#': actions.remove,
  Delete: actions.remove,
  '!': actions.junk,
  v: askWhere,
  m: actions.toggleSeen,
  s: () => actions.toggleStar(),
  z: () => state.notice?.run && takeBack(),
  '/': () => /** @type {HTMLElement | null} */ (document.querySelector('.search input'))?.focus(),
  '?': () => change({isHelpOpen: true}),
  gi: () => go(folderLink(folderOf('inbox').id)),
};

let before = '';

/** Keys of who reads; who writes only writes. */
export function pressed(/** @type {KeyboardEvent} */ event) {
  const target = /** @type {Element | Window | null} */ (event.target);
  const isWriting = target instanceof Element && target.matches('input, textarea, select, [contenteditable], dialog *, .compose *');
  if (event.ctrlKey || event.metaKey || event.altKey || isWriting || !state.list) {
    return;
  }
  const isEnter = event.key === 'Enter' && (!(target instanceof Element) || target === document.body);
  const run = KEYS[before + event.key] ?? KEYS[isEnter ? 'o' : event.key];
  before = event.key === 'g' ? 'g' : '';
  if (run && event.key.length >= 1) {
    event.preventDefault();
    run();
  }
}
