import {html} from '../parts/html.js';
import {enteredTime, localTime, preciseTime} from './format.js';
import {pageHead, pill, withNote} from './layout.js';
import {filter, filterField, list, loadList, pagerView, withQuery} from './paging.js';
import {settingLabel} from './settings.js';
import {dataTable} from './table.js';
import {t as actions} from './texts/actions.js';
import {t} from './texts/audit.js';
import {t as common} from './texts/common.js';

export const loadAudit = () =>
  loadList('audit', withQuery('GET /v1/audit', {domain: filter('audit-domain'), since: enteredTime(filter('audit-since')), until: enteredTime(filter('audit-until'))}), 'records');

/** Who changed what, newest first. */
export const auditView = () => html`
  ${pageHead(common('audit'))}
  <div class="filters">${filterField('audit-domain', common('domain'))}
    ${filterField('audit-since', common('since'), 'datetime-local')}${filterField('audit-until', common('until'), 'datetime-local')}</div>
  ${dataTable('audit', [
    {label: common('time'), kind: 'nowrap', cell: ({time}) => preciseTime(time)},
    {label: t('who'), cell: ({actor, client}) => withNote(actor, client)},
    {label: t('action'), cell: ({action}) => actions.or(action, inWords(action))},
    {label: common('details'), cell: detailsView},
    {label: t('result'), cell: ({result}) => pill(t.or(`result.${result}`, result), result === 'ok' ? 'good' : 'bad')},
  ], list('audit').items ?? [])}
  ${pagerView('audit', t('empty'))}`;

/** For a name that has no label, such as one of a newer node. */
const inWords = (/** @type {string} */ name) => name.replace(/[A-Z]/g, ' $&').replaceAll('-', ' ').toLowerCase().replace(/^./, (first) => first.toUpperCase());

const detailLabel = (/** @type {string} */ name) => (settingLabel(name) === name ? t.or(`detail.${name}`, inWords(name)) : settingLabel(name));

function detailText(/** @type {string} */ value) {
  if (value === 'true' || value === 'false') {
    return common(value === 'true' ? 'yes' : 'no');
  }
  return /^\d{4}-\d\d-\d\dT[\d:.]+Z$/.test(value) ? localTime(value) : value;
}

const detailsView = (/** @type {Api.AuditEntry} */ {account, details}) => Object.entries(account ? {...details, account} : details).map(([name, value]) =>
  html`<div><span class="soft">${detailLabel(name)}</span> <bdi>${detailText(value)}</bdi></div>`);
