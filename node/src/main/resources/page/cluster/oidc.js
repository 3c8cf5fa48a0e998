import {html} from '../parts/html.js';
import {ask, part} from './api.js';
import {commandButton, word} from './command.js';
import {editSettings, isOidc, valuesView} from './settings.js';

/** @typedef {import('./settings.js').Settings} Settings */

/** @returns {import('./command.js').Command} */
const check = (/** @type {string} */ domain) => ({
  title: `Check single sign-on for ${domain}`,
  button: 'Check provider',
  text: 'Tests the settings against the provider, from this node.',
  isForOperators: true,
  fields: [],
  line: () => `staffetta domain oidc check ${word(domain)}`,
  run: async () => {
    /** @type {{usable: boolean, findings: {state: string, subject: string, remark: string}[]}} */
    const {usable, findings} = await ask(`GET /v1/domains/${part(domain)}/oidc-check`);
    const problems = findings.filter(({state}) => state !== 'ok').map(({subject, remark}) => `${subject}: ${remark}.`).join(' ');
    if (!usable) {
      throw new Error(problems);
    }
    return `The provider works. ${problems}`;
  },
});

/** @returns {import('./command.js').Command} */
const remove = (/** @type {string} */ domain, /** @type {string[]} */ names) => ({
  title: `Remove single sign-on from ${domain}`,
  button: 'Remove provider',
  text: 'Passwords and app passwords then work without the provider, even those of users whom it has disabled.',
  isForOperators: true,
  fields: [],
  line: () => `staffetta domain oidc remove ${word(domain)}`,
  run: () => ask(`PATCH /v1/domains/${part(domain)}/settings`, {settings: Object.fromEntries(names.map((name) => [name, '']))}),
});

/** A domain's OpenID Connect provider. */
export function oidcView(/** @type {string} */ domain, /** @type {Settings} */ {definitions, values}) {
  const entries = Object.entries(values).filter(([name]) => isOidc(name));
  const edit = {
    ...editSettings(domain, {definitions: definitions.filter(({name}) => isOidc(name)), values}, 'oidc set', '--client-secret-stdin'),
    title: `Single sign-on for ${domain}`,
    button: 'Set provider',
    isForOperators: true,
  };
  return html`<section class="card key oidc">
    <div class="line"><h2 class="grow">Single sign-on</h2>${commandButton(edit)}
      ${values['oidc-issuer'] ? [commandButton(check(domain)), commandButton(remove(domain, entries.map(([name]) => name)))] : ''}</div>
    ${entries.length ? valuesView(entries) : html`<p class="soft">No OpenID Connect provider is set.</p>`}
    <p class="soft">Redirect URI to register at the provider: <code>https://WEBMAIL-HOST/login/sso/callback/${domain}</code></p>
  </section>`;
}
