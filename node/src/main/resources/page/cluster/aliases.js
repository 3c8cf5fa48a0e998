import {html} from '../parts/html.js';
import {NotFound, ask, part} from './api.js';
import {commandButton, commandColumn, shownDomain, word} from './command.js';
import {addressList, inDomain} from './input.js';
import {addressView, addressesView, pageHead, pill, withNote} from './layout.js';
import {listMark, listSettings} from './list-settings.js';
import {filter, filterView, list, loadList, pagerView, withQuery} from './paging.js';
import {dataTable} from './table.js';
import {t} from './texts/aliases.js';
import {t as common} from './texts/common.js';

/** @typedef {import('./command.js').Command} Command */

const MAX_SHOWN_MEMBERS = 4;

export const loadAliases = () => loadList('aliases', withQuery('GET /v1/aliases', {domain: shownDomain(), [shownDomain() ? 'search' : 'prefix']: filter('aliases')}));

/** The aliases and distribution lists of one domain, or of all the caller's. */
export const aliasesView = () => html`
  ${pageHead(t('title'), commandButton(add(), 'first'))}
  <div class="line">${filterView('aliases', shownDomain() ? common('search') : t('search'), true)}</div>
  ${dataTable('aliases', [
    {label: common('address'), cell: (alias) => html`<b>${addressView(alias.address)}</b>`},
    {label: t('type'), cell: (alias) => listMark(alias) || pill(t(alias.address.startsWith('*@') ? 'catchAll' : 'alias'))},
    {label: t('members'), cell: membersView},
    commandColumn((alias) => [editMembers(alias), listSettings(alias), remove(alias)]),
  ], list('aliases').items ?? [])}
  ${pagerView('aliases', t('empty'))}`;

const membersView = (/** @type {Api.AliasBody} */ {targets}) =>
  withNote(addressesView(targets.slice(0, MAX_SHOWN_MEMBERS)), targets.length > MAX_SHOWN_MEMBERS ? t('more', targets.length - MAX_SHOWN_MEMBERS) : '');

const addresses = (/** @type {string} */ text) => addressList(text, shownDomain());

const membersField = (/** @type {string[]} */ targets) => ({name: 'targets', label: t('members'), type: 'area', hint: t('membersHint'), value: targets.join('\n')});

/** @returns {Promise<Api.AliasBody>} */
const fetchAlias = (/** @type {string} */ address) => ask(`GET /v1/aliases/${part(address)}`);

/** @returns {Command} */
const add = () => ({
  title: t('add'),
  button: t('add'),
  fields: [{name: 'address', label: common('address'), hint: t('addressHint', `team@${shownDomain() || 'example.com'}`, `*@${shownDomain() || 'example.com'}`)}, membersField([])],
  line: ({address, targets}) => `staffetta alias add ${word(inDomain(address || 'ADDRESS', shownDomain()))} ${addresses(targets || 'TARGET').map(word).join(' ')}`,
  run: async (values) => {
    const address = inDomain(values.address, shownDomain());
    if (await fetchAlias(address).catch((failure) => (failure instanceof NotFound ? null : Promise.reject(failure)))) {
      throw new Error(t('exists', address));
    }
    await ask(`POST /v1/aliases/${part(address)}`, {targets: addresses(values.targets)});
  },
});

/** @returns {Command} */
const editMembers = (/** @type {Api.AliasBody} */ {address, targets: shown}) => ({
  title: t('membersOf', address),
  button: t('editMembers'),
  confirm: common('save'),
  fields: [membersField(shown)],
  body: ({targets}) => {
    const {added, removed} = difference(shown, addresses(targets));
    return html`<p class="soft" role="status">${t('changes', added.length, removed.length)}</p>`;
  },
  line: ({targets}) => `staffetta alias add --replace ${[address, ...addresses(targets)].map(word).join(' ')}`,
  run: async ({targets}) => {
    // Only the difference is applied, since somebody else may have changed the members while the dialog was open.
    const {added, removed} = difference(shown, addresses(targets));
    const kept = (await fetchAlias(address)).targets.filter((each) => !removed.includes(each));
    await ask(`PUT /v1/aliases/${part(address)}`, {targets: [...new Set([...kept, ...added])]});
  },
});

const difference = (/** @type {string[]} */ before, /** @type {string[]} */ after) =>
  ({added: after.filter((each) => !before.includes(each)), removed: before.filter((each) => !after.includes(each))});

/** @returns {Command} */
const remove = (/** @type {Api.AliasBody} */ {address}) => ({
  title: common('removeName', address),
  button: common('remove'),
  text: t('removeText'),
  isDanger: true,
  line: () => `staffetta alias remove ${word(address)}`,
  run: () => ask(`DELETE /v1/aliases/${part(address)}`),
});
