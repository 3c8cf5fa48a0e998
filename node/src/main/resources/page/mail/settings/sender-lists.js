// The user's allow and block lists (docs/reference/jmap.md).
import {html} from '../../parts/html.js';
import {iconButton} from '../../parts/icons.js';
import {notify} from '../../parts/notice.js';
import {change, state} from '../../parts/state.js';
import {SENDER_LISTS, account, call, capability, set} from '../jmap.js';
import {t} from '../texts.js';

/** @typedef {'allowed' | 'blocked'} ListName */

export async function loadSenderLists() {
  if (capability(SENDER_LISTS)) {
    const [{list: [{allowed, blocked}], state: version}] = await call(['SenderLists/get', {ids: null}]);
    change({senderLists: {allowed, blocked, version}});
  }
}

/**
 * Puts an address or domain on one list and takes it off the other.
 * @param {string} text
 * @param {ListName | undefined} name undefined takes it off both
 * @returns {Promise<ListName | undefined>} the list that it was on
 */
export async function listSender(text, name) {
  const entry = text.trim().toLowerCase().replace(/^\*?@/, '');
  await loadSenderLists();
  const before = state.senderLists;
  const after = (/** @type {ListName} */ list) => [...before[list].filter((/** @type {string} */ each) => each !== entry), ...(list === name ? [entry] : [])];
  await set('SenderLists', {ifInState: before.version, update: {singleton: {allowed: after('allowed'), blocked: after('blocked')}}});
  await loadSenderLists();
  return /** @type {ListName[]} */ (['allowed', 'blocked']).find((list) => before[list].includes(entry));
}

/** A sentence about the first of these messages whose sender is blocked, if any. The most specific entry decides. */
export async function blockNotice(/** @type {import('../mails.js').Mail[]} */ mails) {
  await loadSenderLists();
  const {allowed = [], blocked = []} = state.senderLists ?? {};
  const entryOf = (/** @type {string} */ email) => [email, ...[...email.matchAll(/[@.](?=([^@]+)$)/g)].map(([, domain]) => domain)]
    .find((entry) => allowed.includes(entry) || blocked.includes(entry));
  const senders = new Set(mails.filter((mail) => mail.accountId === account()).flatMap((mail) => mail.from ?? []).map(({email}) => email.toLowerCase()));
  const entry = [...senders].map(entryOf).find((each) => blocked.includes(each));
  return entry ? t('stillBlocked', entry) : '';
}

const failed = (/** @type {Error} */ refusal) => notify(t('notDone', refusal.message));

/** The settings cards of both lists. */
export const senderListsView = () => (state.senderLists
  ? html`${listView('blocked', t('blockedSenders'), t('blockedSendersText'))}${listView('allowed', t('allowedSenders'), t('allowedSendersText'))}`
  : '');

/**
 * @param {ListName} name
 * @param {string} title
 * @param {string} text
 */
function listView(name, title, text) {
  const add = (/** @type {any} */ event) => {
    event.preventDefault();
    const form = event.target;
    listSender(form.elements.entry.value, name).then(() => form.reset(), failed);
  };
  return html`<section class="card ${name}"><h2>${title}</h2><p class="soft">${text}</p>
    ${state.senderLists[name].length ? html`<ul class="rules">${state.senderLists[name].map((/** @type {string} */ entry) => html`<li>
      <bdi class="entry-name cut">${entry}</bdi>${iconButton('trash', t('detach', entry), () => listSender(entry, undefined).catch(failed))}</li>`)}</ul>` : ''}
    <form class="test" @submit=${add}><input name="entry" dir="ltr" required autocomplete="off" autocapitalize="none" spellcheck="false"
      aria-label="${title}: ${t('addressOrDomain')}" placeholder=${t('addressOrDomain')}><button>${t('add')}</button></form></section>`;
}
