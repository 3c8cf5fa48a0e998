import {html} from '../parts/html.js';
import {state} from '../parts/state.js';
import {ask, part} from './api.js';
import {commandButton, commandColumn, showSecret, word, words} from './command.js';
import {enteredTime, localTime} from './format.js';
import {pageHead, pill, withNote} from './layout.js';
import {filter, filterView, list, loadList, pagerView, withQuery} from './paging.js';
import {dataTable} from './table.js';
import {t} from './texts/access.js';
import {t as common} from './texts/common.js';

export const loadTokens = () => loadList('tokens', withQuery('GET /v1/tokens', {domain: filter('token-domain')}), 'tokens');

/** @returns {import('./command.js').Command} */
const create = () => ({
  title: t('createToken'),
  button: t('createToken'),
  text: t('createTokenText'),
  fields: [
    {name: 'name', label: common('name'), hint: t('nameHint')},
    {name: 'domains', label: common('domains'), isOptional: true, hint: state.caller.operator ? t('clusterHint') : common('emptyForAll')},
    {name: 'access', label: common('access'), options: [['', t('readWrite')], ['read-only', t('readOnly')]]},
    {name: 'expires', label: t('expires'), type: 'datetime-local', isOptional: true, hint: t('expiresHint')},
  ],
  line: ({name, domains, access, expires}) =>
    ['staffetta token create', word(name || 'NAME'), ...words(domains).map((each) => `--domain ${word(each)}`), access && '--read-only', expires && `--expires ${enteredTime(expires)}`].filter(Boolean).join(' '),
  run: async ({name, domains, access, expires}) => {
    const {token} = await ask('POST /v1/tokens', {name, domains: words(domains).length ? words(domains) : null, readOnly: Boolean(access), expires: enteredTime(expires) || null});
    showSecret(name, token);
  },
});

const revoke = (/** @type {Api.TokenInfo} */ {id, name}) => ({
  title: t('revokeName', name),
  button: t('revoke'),
  text: t('revokeText'),
  isDanger: true,
  line: () => `staffetta token revoke ${id}`,
  run: () => ask(`DELETE /v1/tokens/${part(id)}`),
});

/** The tokens within the caller's scope. */
export const tokensView = () => html`
  ${pageHead(common('tokens'), commandButton(create(), 'first'))}
  <p class="soft">${t('tokensText')}</p>
  ${state.caller.domains.length === 1 ? '' : html`<div class="line">${filterView('token-domain', common('domain'))}</div>`}
  ${dataTable('tokens', [
    {label: common('name'), cell: ({name, createdBy}) => withNote(name, t('createdBy', createdBy))},
    {label: common('domains'), cell: ({domains}) => domains.join(', ') || common('cluster')},
    {label: common('access'), cell: ({scim, readOnly}) => (scim ? 'SCIM' : t(readOnly ? 'readOnly' : 'readWrite'))},
    {label: t('expires'), cell: ({expires}) => (expires ? localTime(expires) : common('never'))},
    {label: common('status'), cell: (token) => pill(common.or(token.state), token.state === 'active' ? 'good' : '')},
    commandColumn((token) => [revoke(token)]),
  ], list('tokens').items ?? [])}
  ${pagerView('tokens', t('noTokens'))}`;
