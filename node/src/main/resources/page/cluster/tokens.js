import {begin} from '../parts/dialog.js';
import {html} from '../parts/html.js';
import {state} from '../parts/state.js';
import {ask, part} from './api.js';
import {commandButton, word, words} from './command.js';
import {filter, filterView, list, loadList, pagerView, tableView, withQuery} from './paging.js';

export const loadTokens = () => loadList('tokens', withQuery('/v1/tokens', {domain: filter('token-domain')}), 'tokens');

/** @returns {import('./command.js').Command} */
const create = () => ({
  title: 'Create a token',
  button: 'Create token',
  text: 'The token stops working when you lose your own access.',
  fields: [
    {name: 'name', label: 'Name', hint: 'Shown in the audit log.'},
    {name: 'domains', label: 'Domains', isOptional: true, hint: state.caller.operator ? 'Leave empty for the whole cluster.' : 'Leave empty for all your domains.'},
    {name: 'access', label: 'Access', options: [['', 'Read and write'], ['read-only', 'Read-only']]},
    {name: 'expires', label: 'Expires', isOptional: true, hint: 'For example 90d or 2030-01-31. Leave empty to keep it as long as your own access.'},
  ],
  line: ({name, domains, access, expires}) =>
    ['staffetta token create', word(name || 'NAME'), ...words(domains).map((each) => `--domain ${word(each)}`), access && '--read-only', expires && `--expires ${word(expires)}`].filter(Boolean).join(' '),
  run: async ({name, domains, access, expires}) => {
    const {token} = await ask('POST /v1/tokens', {name, domains: words(domains).length ? words(domains) : null, readOnly: Boolean(access), expires: expires || null});
    begin({title: `Token ${name}`, button: 'Close', text: 'Copy it now. It cannot be shown again.', isNews: true, line: () => token, run: async () => {}});
  },
});

const revoke = (/** @type {{id: string, name: string}} */ {id, name}) => ({
  title: `Revoke ${name}`,
  button: 'Revoke',
  text: 'The token, and the tokens that it created, stop working on all nodes at once.',
  isDanger: true,
  line: () => `staffetta token revoke ${id}`,
  run: () => ask(`DELETE /v1/tokens/${part(id)}`),
});

/** The tokens within the caller's scope. */
export const tokensView = () => html`
  <section class="head line"><h1 class="grow">Tokens</h1>${commandButton(create(), 'first')}</section>
  <div class="line">${filterView('token-domain', 'Domain')}</div>
  ${tableView(['Name', 'Scope', 'Access', 'Expires', 'Created by', 'State'], (list('tokens').items ?? []).map((token) => [
    token.name,
    token.domains.join(', ') || 'cluster',
    token.readOnly ? 'read-only' : 'read-write',
    token.expires ?? 'never',
    token.createdBy,
    html`<span class="line"><span class="pill ${token.state === 'active' ? 'good' : ''}">${token.state}</span>${commandButton(revoke(token))}</span>`,
  ]))}
  ${pagerView('tokens', 'No tokens.')}`;
