import {html} from '../parts/html.js';
import {ask, part} from './api.js';
import {word, words} from './command.js';

/** @typedef {{post: string, senders: string[], listId: boolean, name: string, rewriteFrom: boolean}} ListSettings */
/** @typedef {{address: string, list?: ListSettings}} Alias */

/** @type {ListSettings} */
const PLAIN = {post: 'anyone', senders: [], listId: false, name: '', rewriteFrom: false};

/** @type {[string, string][]} */
const POSTERS = [['anyone', 'Anyone'], ['domain', 'The domain'], ['members', 'Members'], ['senders', 'Named senders only']];

/** @type {[string, string][]} */
const NO_YES = [['no', 'No'], ['yes', 'Yes']];

/** @returns {ListSettings} */
const entered = (/** @type {Record<string, string>} */ {post, senders, listId, name, rewriteFrom}) =>
  ({post, senders: post === 'anyone' ? [] : words(senders), listId: listId === 'yes', name, rewriteFrom: rewriteFrom === 'yes'});

/**
 * Makes an alias a distribution list, or changes its settings.
 * @returns {import('./command.js').Command}
 */
export const listSettings = (/** @type {Alias} */ {address, list = PLAIN}) => ({
  title: `List settings of ${address}`,
  button: 'List settings',
  fields: [
    {name: 'post', label: 'Who may post', options: POSTERS, value: list.post},
    {name: 'senders', label: 'Named senders', value: list.senders.join(', '), isOptional: true,
      hint: 'They may post too: addresses, aliases for their members, or *@example.net.'},
    {name: 'listId', label: 'Add List-Id', options: NO_YES, value: list.listId ? 'yes' : 'no'},
    {name: 'name', label: 'Name of the list', value: list.name, isOptional: true},
    {name: 'rewriteFrom', label: 'Rewrite From', options: NO_YES, value: list.rewriteFrom ? 'yes' : 'no',
      hint: 'Outside members get “Name via list” if DMARC would otherwise reject the message.'},
  ],
  line: (values) => {
    const {post, senders, listId, name, rewriteFrom} = entered(values);
    return `staffetta alias set ${word(address)} --post ${post} --sender ${word(senders.join(','))} --name ${word(name)}`
      + ` --${listId ? '' : 'no-'}list-id --${rewriteFrom ? '' : 'no-'}rewrite-from`;
  },
  run: (values) => ask(`PATCH /v1/aliases/${part(address)}/list`, entered(values)),
});

/** Marks a distribution list among the aliases. */
export const listMark = (/** @type {Alias} */ {list}) =>
  list ? html`<span class="pill">list: ${POSTERS.find(([value]) => value === list.post)?.[1].toLowerCase()}</span>` : '';
