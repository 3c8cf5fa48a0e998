import {html} from '../parts/html.js';
import {state} from '../parts/state.js';
import {ask, isHttps, part} from './api.js';
import {commandButton, word} from './command.js';
import {cardView, copyView} from './layout.js';
import {editSettings, valuesView} from './settings.js';
import {t} from './texts/domain.js';

/** @typedef {import('./settings.js').Settings} Settings */

/** @returns {import('./command.js').Command} */
const check = (/** @type {string} */ domain) => ({
  title: t('checkProvider'),
  button: t('checkProvider'),
  text: t('checkProviderText'),
  isForOperators: true,
  fields: [],
  line: () => `staffetta domain oidc check ${word(domain)}`,
  run: async () => {
    const {usable, findings} = await ask(`GET /v1/domains/${part(domain)}/oidc-check`);
    const problems = findings.filter(({state}) => state !== 'ok').map(({subject, remark}) => `${subject}: ${remark}.`).join(' ');
    if (!usable) {
      throw new Error(problems);
    }
    return `${t('providerWorks')} ${problems}`;
  },
});

/** @returns {import('./command.js').Command} */
const remove = (/** @type {string} */ domain, /** @type {string[]} */ names) => ({
  title: t('removeProvider'),
  button: t('removeProvider'),
  text: t('removeProviderText'),
  isForOperators: true,
  fields: [],
  line: () => `staffetta domain oidc remove ${word(domain)}`,
  run: () => ask(`PATCH /v1/domains/${part(domain)}/settings`, {settings: Object.fromEntries(names.map((name) => [name, '']))}),
});

/** A domain's OpenID Connect provider. */
export function oidcView(/** @type {string} */ domain, /** @type {Settings} */ {definitions, values}) {
  const set = definitions.filter(({name}) => values[name]);
  const isOn = Boolean(values['oidc-issuer']);
  const edit = {...editSettings(domain, {definitions, values}, 'oidc set', '--client-secret-stdin'), title: t('sso'), button: t('setProvider')};
  const commands = [edit, ...(isOn ? [check(domain), remove(domain, set.map(({name}) => name))] : [])];
  return cardView({name: 'oidc', title: t('sso'), text: isOn ? '' : t(state.caller.operator ? 'noProvider' : 'askForProvider'), actions: commands.map((each) => commandButton(each))},
    set.length ? valuesView({definitions: set.filter(({name}) => state.caller.operator || name !== 'oidc-ca'), values}) : '',
    html`<p><span class="soft">${t('redirectUri')}</span> ${copyView(`${isHttps ? location.origin : 'https://WEBMAIL-HOST'}/login/sso/callback/${domain}`)}</p>`);
}
