import {html} from '../parts/html.js';
import {state} from '../parts/state.js';
import {ask, part} from './api.js';
import {commandButton, word} from './command.js';

/**
 * @typedef {{name: string, type: string, choices: string[], operatorOnly: boolean, description: string}} Definition
 * @typedef {{definitions: Definition[], values: Record<string, string>}} Settings
 */

/** @returns {Promise<Settings>} */
export async function loadSettings(/** @type {string} */ domain) {
  const [definitions, {settings}] = await Promise.all([state.domain?.settings.definitions ?? ask('GET /v1/domain-settings'), ask(`GET /v1/domains/${part(domain)}/settings`)]);
  return {definitions, values: settings};
}

/** @returns {import('../parts/dialog.js').Field} */
const field = (/** @type {Definition} */ {name, type, choices, description}, /** @type {string} */ value) => ({
  name,
  label: name,
  hint: description,
  value,
  isOptional: true,
  type: type === 'secret' ? 'password' : 'text',
  options: choices.length ? ['', ...choices].map((each) => [each, each || 'default']) : undefined,
});

/**
 * One dialog for all settings that the caller may change, since some must be changed together.
 * @returns {import('./command.js').Command}
 */
export function editSettings(/** @type {string} */ domain, /** @type {Settings} */ {definitions, values}, command = 'set', secretOption = '--password-stdin') {
  const editable = definitions.filter((each) => state.caller.operator || !each.operatorOnly);
  const changed = (/** @type {Record<string, string>} */ entered) => editable.filter(({name}) => entered[name] !== (values[name] ?? ''));
  return {
    title: `Settings of ${domain}`,
    button: 'Change settings',
    text: 'An empty field means the default. Changes take effect on all nodes within seconds.',
    fields: editable.map((each) => field(each, values[each.name] ?? '')),
    line: (entered) => `staffetta domain ${command} ${word(domain)} ${changed(entered).map(({name, type}) => (type === 'secret' && entered[name] ? secretOption : word(`${name}=${entered[name]}`))).join(' ')}`,
    run: (entered) => ask(`PATCH /v1/domains/${part(domain)}/settings`, {settings: Object.fromEntries(changed(entered).map(({name}) => [name, entered[name]]))}),
  };
}

/** Whether a setting is about single sign-on, which has its own card. */
export const isOidc = (/** @type {string} */ name) => name.startsWith('oidc-');

export const valuesView = (/** @type {[string, string][]} */ entries) => html`<dl>${entries.map(([name, value]) => html`<dt>${name}</dt><dd>${value}</dd>`)}</dl>`;

/** The limits and other settings of a domain that are not at their default. */
export const settingsView = (/** @type {string} */ domain, /** @type {Settings} */ settings) => html`<section class="card key settings">
  <div class="line"><h2 class="grow">Limits and settings</h2>${commandButton(editSettings(domain, {...settings, definitions: settings.definitions.filter(({name}) => !isOidc(name))}))}</div>
  ${Object.keys(settings.values).some((name) => !isOidc(name))
    ? valuesView(Object.entries(settings.values).filter(([name]) => !isOidc(name)))
    : html`<p class="soft">All settings have their defaults.</p>`}
</section>`;

/**
 * @param {string} address
 * @param {{recipientsPerHour: number | null, recipientsPerDay: number | null}} limits
 * @returns {import('./command.js').Command}
 */
export const sendingLimits = (address, limits) => ({
  title: `Sending limits for ${address}`,
  button: 'Sending limits',
  text: 'An empty field means the domain’s limit.',
  isForOperators: true,
  fields: [
    {name: 'hour', label: 'Remote recipients per hour', type: 'number', isOptional: true, value: String(limits.recipientsPerHour ?? '')},
    {name: 'day', label: 'Remote recipients per day', type: 'number', isOptional: true, value: String(limits.recipientsPerDay ?? '')},
  ],
  line: ({hour, day}) => `staffetta account limits ${word(address)} --recipients-per-hour ${hour || 'default'} --recipients-per-day ${day || 'default'}`,
  run: ({hour, day}) => ask(`PUT /v1/accounts/${part(address)}/sending-limits`, {recipientsPerHour: hour ? Number(hour) : null, recipientsPerDay: day ? Number(day) : null}),
});
