import {bytes} from '../parts/amounts.js';
import {begin} from '../parts/dialog.js';
import {html} from '../parts/html.js';
import {notify} from '../parts/notice.js';
import {state} from '../parts/state.js';
import {ask, part} from './api.js';
import {commandButton, word} from './command.js';
import {localTime} from './format.js';
import {factsView, pageHead, pill, withNote} from './layout.js';
import {loadPage, pageData} from './page-data.js';
import {list, loadList, pagerView, withQuery} from './paging.js';
import {dataTable} from './table.js';
import {t as common} from './texts/common.js';
import {t} from './texts/quarantine.js';

/**
 * @typedef {import('./command.js').Command} Command
 * @typedef {{id: string, received: string, expires: string, bytes: number, isVirus: boolean, finding: string, sender: string, from: string, subject: string,
 *   recipients: string[], recipientCount: number}} Message
 */

export const QUARANTINE_TAB = {key: 'quarantine', label: t('title'), load, view};

function load(/** @type {string} */ domain) {
  const path = /** @type {const} */ (`GET /v1/domains/${part(domain)}/quarantine`);
  return Promise.all([loadList('quarantine', path, 'messages'), loadPage({quarantine: withQuery(path, {limit: '1'})})]);
}

function view(/** @type {string} */ domain) {
  const usage = pageData().quarantine;
  return html`
    ${pageHead(t('title'))}
    <p class="soft">${t('text')} ${usage ? t('usage', bytes(usage.usedBytes), bytes(usage.maxBytes)) : ''}</p>
    ${dataTable('quarantine', [
      {label: t('received'), kind: 'nowrap', cell: ({received}) => localTime(received)},
      {label: t('message'), cell: ({subject, from, sender}) => withNote(subject || '–', from || sender)},
      {label: common('to'), cell: ({recipients, recipientCount}) => recipients[0] + (recipientCount > 1 ? ` +${recipientCount - 1}` : '')},
      {label: t('finding'), cell: (message) => withNote(kindView(message), message.finding)},
      {label: common('actions'), kind: 'actions', cell: (message) => actionsView(domain, message)},
    ], list('quarantine').items ?? [])}
    ${pagerView('quarantine', t('empty'))}`;
}

const kindView = (/** @type {Api.QuarantineInfo} */ {isVirus}) => (isVirus ? pill(t('virus'), 'bad') : pill(t('blockedFile'), 'warn'));

const actionsView = (/** @type {string} */ domain, /** @type {Api.QuarantineInfo} */ message) => state.caller.readOnly ? '' : html`
  <button @click=${() => showDetails(domain, message)}>${common('details')}</button>
  ${commandButton(release(domain, message))}${commandButton(remove(domain, message))}`;

/** Only on request, since it is recorded in the audit log. */
function showDetails(/** @type {string} */ domain, /** @type {Api.QuarantineInfo} */ {id}) {
  ask(`GET /v1/domains/${part(domain)}/quarantine/${part(id)}`).then(({message, header}) => begin({
    title: t('message'),
    button: common('close'),
    isNews: true,
    body: () => html`
      ${factsView([
        [t('finding'), withNote(kindView(message), message.finding)],
        [t('sender'), message.sender || '<>'],
        [common('to'), message.recipients.join(', ')],
        [t('expires'), localTime(message.expires)],
        ['ID', message.id],
      ])}
      <pre class="message-header" dir="ltr" tabindex="0" role="region" aria-label=${t('header')}>${header.trim()}</pre>`,
    run: async () => {},
  }), (failure) => notify(failure.message));
}

/** @returns {Command} */
const release = (/** @type {string} */ domain, /** @type {Api.QuarantineInfo} */ {id, isVirus, finding}) => ({
  title: t('releaseTitle'),
  button: t('release'),
  text: t(isVirus ? 'releaseVirusText' : 'releaseText', finding),
  isDanger: true,
  line: () => `staffetta quarantine release ${word(domain)} ${id}`,
  run: () => ask(`POST /v1/domains/${part(domain)}/quarantine/${part(id)}/release`),
});

/** @returns {Command} */
const remove = (/** @type {string} */ domain, /** @type {Api.QuarantineInfo} */ {id}) => ({
  title: t('deleteTitle'),
  button: t('delete'),
  text: t('deleteText'),
  isDanger: true,
  line: () => `staffetta quarantine delete ${word(domain)} ${id}`,
  run: () => ask(`DELETE /v1/domains/${part(domain)}/quarantine/${part(id)}`),
});
