// Leaving a mailing list (RFC 2369, RFC 8058).
import {begin} from '../parts/dialog.js';
import {html} from '../parts/html.js';
import {mark} from './actions.js';
import {clean} from './addresses.js';
import {writeTo} from './draft.js';
import {findSender} from './identities.js';
import {unsubscribePath} from './jmap.js';
import {mayOn} from './sharing/rights.js';
import {t} from './texts.js';

const UNSUBSCRIBED = 'unsubscribed';

/** The best way that a message offers: one click through the server, else a message to write, else a web page. */
export function unsubscribeView(/** @type {any} */ mail) {
  /** @type {string[]} */
  const urls = mail.senderVerdict?.status === 'failed' ? [] : (mail['header:List-Unsubscribe:asURLs'] ?? []).filter((/** @type {string} */ url) => URL.canParse(url));
  const [mailto, page] = [/^mailto:/i, /^https?:\/\//i].map((scheme) => urls.find((url) => scheme.test(url)));
  const button = (/** @type {() => unknown} */ run) => html`<button class="link small unsubscribe" @click=${run}>${t('unsubscribe')}</button>`;
  if (mail.keywords[UNSUBSCRIBED]) {
    return html`<span class="pill">${t('unsubscribed')}</span>`;
  }
  if (!mayOn(mail, 'maySetKeywords')) {
    return '';
  }
  if (mail.oneClickUnsubscribe) {
    return button(() => confirmOneClick(mail, page));
  }
  if (mailto) {
    return button(async () => writeTo(mailto, await findSender(mail)));
  }
  return page ? linkView(page, t('unsubscribe')) : '';
}

const linkView = (/** @type {string} */ url, /** @type {string} */ text) =>
  html`<a class="small unsubscribe" href=${url} title=${url} target="_blank" rel="noreferrer noopener">${text}</a>`;

/** RFC 8058 3.2 requires the user's consent. */
const confirmOneClick = (/** @type {any} */ mail, /** @type {string | undefined} */ page) => begin({
  title: t('unsubscribe'),
  text: /** @type {any} */ (html`${t('unsubscribeText', clean(mail.oneClickUnsubscribe.host))} ${page ? linkView(page, t('unsubscribePage')) : ''}`),
  button: t('unsubscribe'),
  run: async () => {
    // Not by reach(): a 502 here is about the list's server, and no reason for a failover.
    const response = await fetch(unsubscribePath(mail), {method: 'POST'});
    if (!response.ok) {
      throw new Error(t('notDone', (await response.text()).trim()));
    }
    await mark([mail], UNSUBSCRIBED, true);
    return t('unsubscribed');
  },
});
