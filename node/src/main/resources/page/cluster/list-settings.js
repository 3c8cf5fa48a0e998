import {domainOf} from './account-views.js';
import {ask, part} from './api.js';
import {word} from './command.js';
import {addressList} from './input.js';
import {pill} from './layout.js';
import {t} from './texts/aliases.js';
import {t as common} from './texts/common.js';

/** @type {[string, string][]} */
const POSTERS = [['anyone', t('anyone')], ['domain', t('domain')], ['members', t('members')], ['senders', t('senders')]];

/** @type {[string, string][]} */
const NO_YES = [['no', common('no')], ['yes', common('yes')]];

const entered = (/** @type {string} */ address, /** @type {Record<string, string>} */ {post, senders, listId, name, rewriteFrom}) =>
  ({post, senders: post === 'anyone' ? [] : addressList(senders, domainOf(address)), listId: listId === 'yes', name, rewriteFrom: rewriteFrom === 'yes'});

/**
 * Makes an alias a distribution list, or changes its settings.
 * @returns {import('./command.js').Command}
 */
export const listSettings = (/** @type {Api.AliasBody} */ {address, list}) => ({
  title: t('listSettingsOf', address),
  button: t('listSettings'),
  confirm: common('save'),
  fields: [
    {name: 'post', label: t('post'), options: POSTERS, value: list?.post ?? 'anyone'},
    {name: 'senders', label: t('namedSenders'), value: list?.senders?.join(', ') ?? '', isOptional: true,
      hint: t('namedSendersHint', '*@example.net'), isShown: ({post}) => post !== 'anyone'},
    {name: 'listId', label: t('listId'), options: NO_YES, value: list?.listId ? 'yes' : 'no'},
    {name: 'name', label: t('listName'), value: list?.name ?? '', isOptional: true},
    {name: 'rewriteFrom', label: t('rewriteFrom'), options: NO_YES, value: list?.rewriteFrom ? 'yes' : 'no',
      hint: t('rewriteFromHint')},
  ],
  line: (values) => {
    const {post, senders, listId, name, rewriteFrom} = entered(address, values);
    return `staffetta alias set ${word(address)} --post ${post} --sender ${word(senders.join(','))} --name ${word(name)}`
      + ` --${listId ? '' : 'no-'}list-id --${rewriteFrom ? '' : 'no-'}rewrite-from`;
  },
  run: (values) => ask(`PATCH /v1/aliases/${part(address)}/list`, entered(address, values)),
});

/** Marks a distribution list among the aliases. */
export const listMark = (/** @type {Api.AliasBody} */ {list}) =>
  list?.post ? pill(t('list', t.or(list.post).toLowerCase()), 'good') : '';
