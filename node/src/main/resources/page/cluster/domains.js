import {count} from '../parts/amounts.js';
import {lineView} from '../parts/dialog.js';
import {html} from '../parts/html.js';
import {change, state} from '../parts/state.js';
import {ask, part} from './api.js';
import {WORDS, commandButton, word, words} from './command.js';

export async function loadDomains() {
  const domains = await ask('GET /v1/domains');
  change({domains});
  await Promise.all(Object.keys(state.domain ?? {}).map(loadDomain));
}

/** What is only asked of a domain that somebody looks at. */
async function loadDomain(/** @type {string} */ name) {
  const [keys, postmaster] = await Promise.all([ask(`GET /v1/domains/${part(name)}/dkim`), ask(`GET /v1/postmasters/${part(name)}`)]);
  change({domain: {...state.domain, [name]: {keys, postmaster}}});
}

const add = {
  title: 'Add a domain',
  button: 'Add domain',
  text: 'The cluster starts accepting mail for this domain immediately.',
  fields: [{name: 'name', label: 'Domain', hint: 'For example example.com.'}],
  line: (/** @type {any} */ {name}) => `staffetta domain add ${word(name || 'NAME')}`,
  run: (/** @type {any} */ {name}) => ask(`PUT /v1/domains/${part(name)}`),
};

const remove = (/** @type {string} */ domain) => ({
  title: `Remove ${domain}`,
  button: 'Remove',
  text: 'Mail for this domain will no longer be accepted. Remove its accounts first.',
  isDanger: true,
  line: () => `staffetta domain remove ${word(domain)}`,
  run: () => ask(`DELETE /v1/domains/${part(domain)}`),
});

const postmaster = (/** @type {string} */ domain, /** @type {any} */ known) => ({
  title: `Postmaster for ${domain}`,
  button: 'Postmaster',
  fields: [{name: 'targets', label: 'Recipients', value: known?.targets.join(', ') ?? ''}],
  line: (/** @type {any} */ {targets}) => `staffetta domain postmaster ${word(domain)} ${words(targets).map(word).join(' ')}`,
  run: (/** @type {any} */ {targets}) => ask(`PUT /v1/aliases/${part(`postmaster@${domain}`)}`, {targets: words(targets)}),
});

const makeKey = (/** @type {string} */ domain) => ({
  title: `New DKIM key for ${domain}`,
  button: 'New DKIM key',
  text: 'The key signs the domain’s mail. Publish its DNS record. The first key for each algorithm is active immediately; later keys must be activated.',
  fields: [
    {name: 'algorithm', label: 'Algorithm', value: 'rsa', options: /** @type {[string, string][]} */ ([['rsa', 'RSA (widely supported)'], ['ed25519', 'Ed25519 (shorter keys)']])},
    {name: 'selector', label: 'Selector', hint: 'Leave empty to use the algorithm and date.', isOptional: true},
  ],
  line: (/** @type {any} */ {algorithm, selector}) => `staffetta domain dkim ${word(domain)} --algorithm ${algorithm}${selector ? ` --selector ${word(selector)}` : ''}`,
  run: async (/** @type {any} */ {algorithm, selector}) => {
    await ask(`POST /v1/domains/${part(domain)}/dkim`, selector ? {algorithm, selector} : {algorithm});
  },
});

const changeKey = (/** @type {string} */ domain, /** @type {string} */ selector, isRemoval = false) => ({
  title: `${isRemoval ? 'Remove' : 'Activate'} DKIM key ${selector}`,
  button: isRemoval ? 'Remove' : 'Activate',
  text: isRemoval ? '' : 'Activate the key only after its DNS record has propagated.',
  isDanger: isRemoval,
  line: () => `staffetta domain dkim ${word(domain)} --${isRemoval ? 'remove' : 'activate'} ${word(selector)}`,
  run: () => ask(isRemoval ? `DELETE /v1/domains/${part(domain)}/dkim/${part(selector)}` : `POST /v1/domains/${part(domain)}/dkim/${part(selector)}/activate`),
});

/** What mail is taken for, and what it is signed with. */
export const domainsView = (/** @type {any} */ {domains, domain}) => html`
  <section class="head line"><h1 class="grow">${count(domains?.length ?? 0, 'domain')}</h1>${commandButton(add, 'first')}</section>
  <div class="card messages">${domains?.map((/** @type {string} */ name) => html`
    <details @toggle=${(/** @type {any} */ event) => event.target.open && loadDomain(name)}>
      <summary><span class="grow">${name}</span></summary>
      ${domain?.[name] ? detailsView(name, domain[name]) : html`<p class="soft">…</p>`}
    </details>`)}</div>`;

const detailsView = (/** @type {string} */ name, /** @type {any} */ {keys, postmaster: known}) => html`
  <p>Postmaster mail goes to ${known.targets.length ? known.targets.join(', ') : 'nobody yet'}.</p>
  ${keys.length ? '' : html`<p class="soft">Mail from this domain is not signed yet. Create a DKIM key.</p>`}
  ${keys.map((/** @type {any} */ key) => html`<div class="key">
    <div class="line"><b class="grow">${key.selector}</b><span class="pill ${key.active ? 'good' : ''}">${key.active ? 'active' : 'inactive'}</span>
      ${key.active ? '' : commandButton(changeKey(name, key.selector))}${commandButton(changeKey(name, key.selector, true))}</div>
    ${lineView(`${key.name}. IN TXT "${key.record}"`, WORDS)}
  </div>`)}
  <div class="line">${commandButton(makeKey(name))}${commandButton(postmaster(name, known))}${commandButton(remove(name))}</div>`;
