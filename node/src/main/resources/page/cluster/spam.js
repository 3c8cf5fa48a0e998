// A domain's spam threshold, its sender lists, and the recall of delivered messages.
import {html} from '../parts/html.js';
import {ask, part} from './api.js';
import {commandButton, commandColumn, word} from './command.js';
import {localTime, number} from './format.js';
import {cardView, factsView, loadingView, pill, withNote} from './layout.js';
import {namePart} from './name-part.js';
import {loadPage, pageData} from './page-data.js';
import {editSettings, loadSettings, valuesView} from './settings.js';
import {dataTable} from './table.js';
import {t as common} from './texts/common.js';
import {t} from './texts/spam.js';

/**
 * @typedef {import('./command.js').Command} Command
 * @typedef {{id: string, state: 'searching' | 'ready' | 'recalling' | 'recalled' | 'undoing' | 'undone', percent: number,
 *   messageId: string, sender: string, subject: string, since: string, until: string, found: number, accounts: number,
 *   removed: number, restored: number, failedAccounts: number, silentNodes: string[], incomplete: boolean, expires: string}} Recall
 */

export const SPAM_TAB = {key: 'spam', label: t('spam'), load: loadSpam, view: spamView};

const isRunning = (/** @type {Api.RecallInfo} */ {state}) => state === 'searching' || state === 'recalling' || state === 'undoing';

function loadSpam(/** @type {string} */ domain) {
  return loadPage({
    settings: loadSettings(domain),
    senders: `GET /v1/domains/${part(domain)}/senders`,
    recalls: `GET /v1/domains/${part(domain)}/recalls`,
  });
}

function spamView(/** @type {string} */ domain) {
  const {settings, senders, recalls} = pageData();
  if (!settings) {
    return loadingView();
  }
  const all = /** @type {import('./settings.js').Settings} */ (settings);
  const filter = {...all, definitions: all.definitions.filter(({name}) => name.startsWith('spam-'))};
  return html`<div class="pairs">
    ${cardView({name: 'settings spam-filter whole-row', title: t('filter'), text: t('filterText'), actions: commandButton(editSettings(domain, filter))}, valuesView(filter))}
    ${cardView({name: 'recalls whole-row', title: t('recalls'), text: t('recallsText'), actions: commandButton(search(domain))},
    dataTable('recalls', columns(domain), recalls.recalls))}
    ${listView(domain, 'allowed', senders.allowed)}
    ${listView(domain, 'blocked', senders.blocked)}</div>`;
}

const listView = (/** @type {string} */ domain, /** @type {'allowed' | 'blocked'} */ list, /** @type {string[]} */ entries) =>
  cardView({name: list, title: t(list), text: t(`${list}Text`), actions: commandButton(addSender(domain, list))},
    entries.length
      ? entries.map((entry) => html`<p class="line"><span class="grow"><bdi>${entry}</bdi></span>${commandButton(removeSender(domain, entry))}</p>`)
      : html`<p class="soft">${common('none')}</p>`);

/** @returns {Command} */
const addSender = (/** @type {string} */ domain, /** @type {'allowed' | 'blocked'} */ list) => ({
  title: t(list),
  button: common('add'),
  fields: [{name: 'sender', label: t('entry'), hint: t('entryHint')}],
  line: ({sender}) => `staffetta domain senders ${list === 'allowed' ? 'allow' : 'block'} ${word(domain)} ${word(sender || 'SENDER')}`,
  run: async ({sender}) => ask(`PUT /v1/domains/${part(domain)}/senders/${namePart(sender.trim())}`, {list}),
});

/** @returns {Command} */
const removeSender = (/** @type {string} */ domain, /** @type {string} */ entry) => ({
  title: common('removeName', entry),
  button: common('remove'),
  line: () => `staffetta domain senders remove ${word(domain)} ${word(entry)}`,
  run: () => ask(`DELETE /v1/domains/${part(domain)}/senders/${part(entry)}`),
});

/** @type {(domain: string) => import('./table.js').Column<Api.RecallInfo>[]} */
const columns = (domain) => [
  {label: t('message'), cell: (recall) => html`${criteria(recall).map(([, value]) => html`<bdi>${value}</bdi><br>`)}<small class="soft">${periodOf(recall)}</small>`},
  {label: common('status'), cell: statusView},
  {label: common('accounts'), kind: 'numeric', cell: ({accounts}) => number(accounts)},
  {label: t('found'), kind: 'numeric', cell: ({found}) => number(found)},
  {label: t('removed'), kind: 'numeric', cell: ({removed}) => number(removed)},
  {label: t('restored'), kind: 'numeric', cell: ({restored}) => number(restored)},
  commandColumn((recall) => {
    if (recall.state === 'ready') {
      return recall.found + recall.failedAccounts > 0 ? [confirm(domain, recall)] : [];
    }
    return recall.state === 'recalling' || recall.state === 'recalled' ? [undo(domain, recall)] : [];
  }),
];

const criteria = (/** @type {Api.RecallInfo} */ {messageId, sender, subject}) =>
  [['Message-ID', messageId], [t('sender'), sender], [t('subject'), subject]].filter(([, value]) => value);

const periodOf = (/** @type {Api.RecallInfo} */ {since, until}) => `${localTime(since)} – ${localTime(until)}`;

function statusView(/** @type {Api.RecallInfo} */ recall) {
  const {state, percent, expires} = recall;
  const status = isRunning(recall)
    ? html`${t.or(state)} <progress max="100" value=${percent} aria-label=${t.or(state)}></progress>`
    : withNote(pill(t.or(state), state === 'recalled' ? 'good' : ''), state === 'recalled' && t('undoUntil', localTime(expires)));
  return [status, warningsView(recall)];
}

const warningsView = (/** @type {Api.RecallInfo} */ {silentNodes, incomplete, failedAccounts}) => [
  silentNodes.length ? html`<p class="wrong">${t('silentNodes', silentNodes.join(', '))}</p>` : '',
  incomplete ? html`<p class="wrong">${t('incomplete')}</p>` : '',
  failedAccounts ? html`<p class="wrong">${t('failedAccounts', failedAccounts)}</p>` : '',
];

/** @returns {Command} */
const search = (/** @type {string} */ domain) => ({
  title: t('newRecall'),
  button: t('newRecall'),
  confirm: common('search'),
  text: t('searchText'),
  fields: [
    {name: 'messageId', label: 'Message-ID', isOptional: true},
    {name: 'sender', label: t('sender'), hint: t('senderHint'), isOptional: true},
    {name: 'subject', label: t('subject'), hint: t('subjectHint'), isOptional: true},
    {name: 'since', label: t('period'), value: '7d', options: [['1h', t('lastHour')], ['24h', t('lastDay')], ['7d', t('lastWeek')]]},
  ],
  line: ({messageId, sender, subject, since}) => [
    `staffetta domain recall search ${word(domain)}`,
    ...Object.entries({'message-id': messageId, from: sender, subject, since}).filter(([, value]) => value).map(([name, value]) => `--${name} ${word(value)}`),
  ].join(' '),
  run: async (values) => {
    if (!values.sender.trim() && (!values.messageId.trim() || values.subject.trim())) {
      throw new Error(t('needsSender'));
    }
    await ask(`POST /v1/domains/${part(domain)}/recalls`, values);
    return t('started');
  },
});

/** @returns {Command} */
const confirm = (/** @type {string} */ domain, /** @type {Api.RecallInfo} */ recall) => ({
  title: t('recall'),
  button: t('recall'),
  text: t('confirmText'),
  isDanger: true,
  body: () => [
    factsView([...criteria(recall), [t('period'), periodOf(recall)], [common('messages'), number(recall.found)], [common('accounts'), number(recall.accounts)]]),
    warningsView(recall),
  ],
  line: () => `staffetta domain recall confirm ${word(domain)} ${word(recall.id)}`,
  run: () => ask(`POST /v1/domains/${part(domain)}/recalls/${part(recall.id)}/confirm`).then(() => t('started')),
});

/** @returns {Command} */
const undo = (/** @type {string} */ domain, /** @type {Api.RecallInfo} */ recall) => ({
  title: t('undo'),
  button: t('undo'),
  text: t('undoText'),
  body: () => factsView(criteria(recall)),
  line: () => `staffetta domain recall undo ${word(domain)} ${word(recall.id)}`,
  run: () => ask(`POST /v1/domains/${part(domain)}/recalls/${part(recall.id)}/undo`).then(() => t('started')),
});
