import {html} from '../parts/html.js';
import {ask, part} from './api.js';
import {commandButton, selected, word} from './command.js';
import {dnsStatusView, loadDnsStatuses} from './dns-status.js';
import {domainView, loadDomain} from './domain.js';
import {href, pageHead} from './layout.js';
import {filter, filterView, list, loadList, pagerView, withQuery} from './paging.js';
import {t as common} from './texts/common.js';
import {t} from './texts/usage.js';
import {prepareSearch} from './usage.js';

export const loadDomains = () => (selected() ? loadDomain(selected()) : loadList('domains', withQuery('GET /v1/domains', {search: filter('domains')}))
  .then(() => loadDnsStatuses(list('domains').items ?? [])).then(prepareSearch));

const add = {
  title: t('addDomain'),
  button: t('addDomain'),
  text: t('addDomainText'),
  isForOperators: true,
  fields: [{name: 'name', label: common('domain'), hint: t('domainHint')}],
  line: (/** @type {any} */ {name}) => `staffetta domain add ${word(name || 'NAME')}`,
  run: async (/** @type {any} */ {name}) => {
    await ask(`PUT /v1/domains/${part(name)}`);
    const [stored] = await ask(`GET /v1/domains?domain=${part(name)}`);
    location.hash = href('domains', stored);
  },
};

/** The list of domains, or the one that the URL names. */
export const domainsView = () => selected() ? domainView(selected()) : html`
  ${pageHead(common('domains'), commandButton(add, 'first'))}
  <div class="line">${filterView('domains', t('search'), true)}</div>
  <div class="card messages">${list('domains').items?.map((name) => html`<a class="row domain" href="#/domains/${part(name)}"><bdi>${name}</bdi>${dnsStatusView(name)}</a>`)}</div>
  ${pagerView('domains', t('noDomains'))}`;
