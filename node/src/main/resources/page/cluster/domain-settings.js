import {html} from '../parts/html.js';
import {change, state} from '../parts/state.js';
import {ask, isHttps, part} from './api.js';
import {commandButton, word} from './command.js';
import {localTime} from './format.js';
import {addressList, inDomain} from './input.js';
import {cardView, loadingView, pill, withNote} from './layout.js';
import {oidcView} from './oidc.js';
import {loadPage, pageData} from './page-data.js';
import {editSettings, loadSettings, valuesView} from './settings.js';
import {t as common} from './texts/common.js';
import {t} from './texts/domain.js';

/** @typedef {import('./command.js').Command} Command */

/** Settings that another form edits. */
const EDITED_ELSEWHERE = /^(brand-|spam-|plan$)/;

export const loadDomainSettings = (/** @type {string} */ name) => loadPage({
  settings: loadSettings(name),
  postmaster: `GET /v1/postmasters/${part(name)}`,
  administrators: `GET /v1/domains/${part(name)}/administrators`,
  suspension: `GET /v1/domains/${part(name)}/suspension`,
  aliasDomains: `GET /v1/domains/${part(name)}/alias-domains`,
});

/** @returns {Command} */
const suspend = (/** @type {string} */ domain) => ({
  title: t('suspendName', domain),
  button: t('suspend'),
  text: t('suspendText'),
  isDanger: true,
  fields: [{name: 'inbound', label: t('inbound'), options: [['keep', t('keep')], ['defer', t('defer')]]}],
  line: ({inbound}) => `staffetta domain suspend ${word(domain)} --inbound ${inbound}`,
  run: ({inbound}) => ask(`PUT /v1/domains/${part(domain)}/suspension`, {inbound}),
});

/** @returns {Command} */
const resume = (/** @type {string} */ domain) => ({
  title: domain,
  button: t('resume'),
  line: () => `staffetta domain resume ${word(domain)}`,
  run: () => ask(`DELETE /v1/domains/${part(domain)}/suspension`),
});

/** @returns {Command} */
const remove = (/** @type {string} */ domain) => ({
  title: common('removeName', domain),
  button: t('remove'),
  text: t('removeText'),
  isDanger: true,
  isForOperators: true,
  line: () => `staffetta domain remove ${word(domain)}`,
  run: async () => {
    await ask(`DELETE /v1/domains/${part(domain)}`);
    change({dnsCheck: {}});
    location.hash = '#/domains';
  },
});

/** @returns {Command} */
const setPostmaster = (/** @type {string} */ domain, /** @type {string[]} */ current) => ({
  title: t('postmaster'),
  button: common('edit'),
  confirm: common('save'),
  fields: [{name: 'targets', label: t('recipients'), value: current.join(', ')}],
  line: ({targets}) => `staffetta domain postmaster ${word(domain)} ${addressList(targets, domain).map(word).join(' ')}`,
  run: ({targets}) => ask(`PUT /v1/aliases/${part(`postmaster@${domain}`)}`, {targets: addressList(targets, domain)}),
});

/** @returns {Command} */
const addAdministrator = (/** @type {string} */ domain) => ({
  title: t('addAdministrator'),
  button: t('addAdministrator'),
  text: t(isHttps ? 'addAdministratorText' : 'addAdministratorOperatorText', domain),
  fields: [{name: 'address', label: common('account')}],
  line: ({address}) => `staffetta admin add ${word(inDomain(address, domain) || 'ADDRESS')} --domain ${word(domain)}`,
  run: ({address}) => ask(`PUT /v1/domains/${part(domain)}/administrators/${part(inDomain(address, domain))}`),
});

/** @returns {Command} */
const removeAdministrator = (/** @type {string} */ domain, /** @type {string} */ address) => ({
  title: t('removeAdministrator', address),
  button: common('remove'),
  text: t('removeAdministratorText'),
  isDanger: true,
  isForOperators: !state.caller.domains.includes(address.slice(address.lastIndexOf('@') + 1)),
  line: () => `staffetta admin remove ${word(address)} --domain ${word(domain)}`,
  run: () => ask(`DELETE /v1/domains/${part(domain)}/administrators/${part(address)}`),
});

/** @returns {Command} */
const addAliasDomain = (/** @type {string} */ target) => ({
  title: t('addAliasDomain'),
  button: t('addAliasDomain'),
  text: t('aliasDomainText', target),
  isForOperators: true,
  fields: [{name: 'name', label: common('domain')}],
  line: ({name}) => `staffetta domain alias add ${word(name || 'ALIAS')} ${word(target)}`,
  run: ({name}) => ask(`PUT /v1/domains/${part(name)}/alias-of`, {target}),
});

/** @returns {Command} */
const unlinkAliasDomain = (/** @type {string} */ name) => ({
  title: name,
  button: t('unlink'),
  text: t('unlinkText'),
  isDanger: true,
  isForOperators: true,
  line: () => `staffetta domain alias remove ${word(name)} --keep-domain`,
  run: () => ask(`DELETE /v1/domains/${part(name)}/alias-of`),
});

const domainLink = (/** @type {string} */ name) =>
  state.caller.operator || state.caller.domains.includes(name) ? html`<a href="#/domains/${part(name)}">${name}</a>` : name;

const aliasDomainsView = (/** @type {string} */ name, /** @type {Api.AliasDomainsResponse} */ {aliasOf, aliasDomains}) => cardView({
  name: 'alias-domains',
  title: t('aliasDomains'),
  text: aliasOf ? t('aliasOf', aliasOf) : aliasDomains.length ? t('aliasDomainText', name) : common('none'),
  actions: commandButton(aliasOf ? unlinkAliasDomain(name) : addAliasDomain(name)),
}, aliasDomains.map((each) => html`<p class="line"><span class="grow">${domainLink(each)}</span>${commandButton(unlinkAliasDomain(each))}</p>`));

const administratorsView = (/** @type {string} */ name, /** @type {Api.AdministratorInfo[]} */ all) =>
  cardView({name: 'administrators', title: t('administrators'), text: all.length ? '' : common('none'), actions: commandButton(addAdministrator(name))},
    all.map(({address, expires, state: role}) => html`<p class="line"><span class="grow">${withNote(address, t.or(`role.${role}`, expires ? t('until', localTime(expires)) : ''))}</span>
      ${commandButton(removeAdministrator(name, address))}</p>`));

/** The card on which a setting appears. Only operators get the cards of routing and policies. */
function groupOf(/** @type {Api.SettingDefinition} */ {name, operatorOnly}) {
  if (!operatorOnly) {
    return 'mail';
  }
  const patterns = {limits: /^(max-|(account-)?recipients-|undelete-)/, routing: /^(relay-|address-pool|split-)/, oidc: /^oidc-/};
  return Object.entries(patterns).find(([, pattern]) => pattern.test(name))?.[0] ?? 'policies';
}

export function domainSettingsView(/** @type {string} */ name) {
  const {settings, postmaster, administrators, suspension, aliasDomains} = pageData();
  if (!settings) {
    return loadingView();
  }
  const {definitions} = /** @type {import('./settings.js').Settings} */ (settings);
  const inGroup = (/** @type {string} */ group) => ({...settings, definitions: definitions.filter((each) => groupOf(each) === group && !EDITED_ELSEWHERE.test(each.name))});
  const groupView = (/** @type {'mail' | 'limits' | 'routing' | 'policies'} */ group) =>
    cardView({name: `settings ${group}`, title: t(group), actions: commandButton(editSettings(name, inGroup(group)))}, valuesView(inGroup(group)));
  return html`<div class="pairs">
    ${groupView('mail')}
    ${groupView('limits')}
    ${administratorsView(name, administrators)}
    ${cardView({name: 'postmaster', title: t('postmaster'), text: t('postmasterText', `postmaster@${name}`), actions: aliasDomains.aliasOf ? '' : commandButton(setPostmaster(name, postmaster.targets))},
      html`<p><bdi>${postmaster.targets.join(', ') || common('none')}</bdi></p>`)}
    ${oidcView(name, inGroup('oidc'))}
    ${aliasDomainsView(name, aliasDomains)}
    ${state.caller.operator ? [
      groupView('routing'),
      groupView('policies'),
      cardView({title: common('status'), actions: [commandButton((suspension.suspended ? resume : suspend)(name)), commandButton(remove(name))]},
        html`<p>${suspension.suspended ? pill(common('suspended'), 'bad') : pill(common('active'), 'good')}</p>`),
    ] : ''}</div>`;
}
