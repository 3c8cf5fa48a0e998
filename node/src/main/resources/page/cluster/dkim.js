import {lineView} from '../parts/dialog.js';
import {html} from '../parts/html.js';
import {ask, part} from './api.js';
import {WORDS, commandButton, word} from './command.js';
import {zoneLine} from './dns.js';

export async function loadDkim(/** @type {string} */ domain) {
  const [keys, rotation] = await Promise.all(['dkim', 'dkim-rotation'].map((each) => ask(`GET /v1/domains/${part(domain)}/${each}`)));
  return {keys, rotation};
}

const rotate = (/** @type {string} */ domain, /** @type {boolean} */ isPending) => ({
  title: `Rotate the DKIM keys of ${domain}`,
  button: isPending ? 'Continue rotation' : 'Rotate keys',
  text: 'New keys sign once their DNS records are published. The old keys are removed some days later.',
  line: () => `staffetta domain dkim ${word(domain)} --rotate`,
  run: () => ask(`POST /v1/domains/${part(domain)}/dkim-rotation`),
});

const selectors = (/** @type {{selector: string}[]} */ keys) => keys.map((key) => key.selector).join(', ');

const rotationView = (/** @type {any} */ {pending, retiring, retireAt, nextRotation}) => html`
  ${pending.length ? html`<p>The rotation waits for the DNS record of ${selectors(pending)}.</p>` : ''}
  ${pending.map((/** @type {any} */ key) => lineView(zoneLine({name: key.name, type: 'TXT'}, key.record), WORDS))}
  ${retiring.length ? html`<p>${selectors(retiring)} will be removed at ${retireAt}.</p>` : ''}
  ${nextRotation ? html`<p class="soft">The next rotation starts at ${nextRotation}.</p>` : ''}`;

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

/** A domain's DKIM keys; their records are among its DNS records. */
export const dkimView = (/** @type {string} */ name, /** @type {any} */ {keys, rotation}) => html`<section class="card key dkim">
  <div class="line"><h2 class="grow">DKIM keys</h2>${commandButton(rotate(name, rotation.pending.length > 0))}${commandButton(makeKey(name))}</div>
  ${rotationView(rotation)}
  ${keys.length ? '' : html`<p class="soft">Mail from this domain is not signed yet. Create a DKIM key.</p>`}
  ${keys.map((/** @type {any} */ key) => html`<div class="line"><b class="grow">${key.selector}</b><span class="pill ${key.active ? 'good' : ''}">${key.active ? 'active' : 'inactive'}</span>
    ${key.active ? '' : commandButton(changeKey(name, key.selector))}${commandButton(changeKey(name, key.selector, true))}</div>`)}
</section>`;
