import {html} from '../parts/html.js';
import {state} from '../parts/state.js';
import {ask, part} from './api.js';
import {word} from './command.js';
import {period} from './format.js';
import {inDomain, sizeField} from './input.js';
import {factsView} from './layout.js';
import {askRarely} from './page-data.js';
import {t as common} from './texts/common.js';
import {t} from './texts/settings.js';
import {language} from './translation.js';

/** @typedef {{definitions: Api.SettingDefinition[], values: Record<string, string>, planLimits?: Record<string, string>}} Settings */

export const fetchDefinitions = () => askRarely('GET /v1/domain-settings', Infinity);

/** @returns {Promise<Settings>} */
export async function loadSettings(/** @type {string} */ domain) {
  const [definitions, {settings, planLimits}] = await Promise.all([fetchDefinitions(), ask(`GET /v1/domains/${part(domain)}/settings`)]);
  return {definitions, values: settings, planLimits};
}

export const settingLabel = (/** @type {string} */ name) => t.or(name);

/**
 * One dialog for a group of settings, since some must be changed together.
 * @returns {import('./command.js').Command}
 */
export function editSettings(/** @type {string} */ domain, /** @type {Settings} */ {definitions, values}, command = 'set', secretOption = '--password-stdin') {
  const editable = definitions.filter((each) => state.caller.operator || !each.operatorOnly);
  const changes = (/** @type {Record<string, string>} */ entered) => changedSettings(editable, values, entered, domain);
  return {
    title: t('title', domain),
    button: common('edit'),
    confirm: common('save'),
    text: t('emptyIsDefault'),
    isForOperators: !editable.length,
    fields: editable.map((each) => settingField(each, values[each.name] ?? '')),
    line: (entered) => `staffetta domain ${command} ${word(domain)} ${changes(entered).map(({name, type, value}) => (type === 'secret' && value ? secretOption : word(`${name}=${value}`))).join(' ')}`,
    run: async (entered) => ask(`PATCH /v1/domains/${part(domain)}/settings`, {settings: settingsBody(changes(entered))}).catch(rejectWithLabels),
  };
}

/** The settings with their values, or with what applies without one. */
export const valuesView = (/** @type {Settings} */ {definitions, values, planLimits = {}}) => factsView(definitions.map((each) => {
  const inherited = planLimits[each.name] ? `${valueText(each, planLimits[each.name])} (${t('plan')})` : defaultText(each);
  return [settingLabel(each.name), values[each.name] ? valueText(each, values[each.name]) : html`<span class="soft">${inherited}</span>`];
}));

/** The server's messages name settings by their keys. */
export const rejectWithLabels = (/** @type {Error} */ {message}) =>
  Promise.reject(new Error(message.replace(/\b[a-z]+(?:-[a-z]+)+\b/g, (key) => (settingLabel(key) === key ? key : `“${settingLabel(key)}”`))));

const isInDays = (/** @type {Api.SettingDefinition} */ {name, type}) => type === 'duration' && name !== 'oidc-recheck';

const toField = (/** @type {Api.SettingDefinition} */ definition, value = '') =>
  (isInDays(definition) ? value.replace(/d$/, '') : definition.type === 'size' ? sizeField(value) : value);

function fromField(/** @type {Api.SettingDefinition} */ definition, /** @type {string} */ text, /** @type {string} */ domain) {
  return isInDays(definition) ? text.trim().replace(/^\d+$/, '$&d') : definition.name === 'archive-account' ? inDomain(text, domain) : text;
}

/**
 * The settings whose fields were changed, with their new values.
 * @param {Api.SettingDefinition[]} definitions
 * @param {Record<string, string>} values
 * @param {Record<string, string>} entered
 */
export const changedSettings = (definitions, values, entered, domain = '') => definitions
  .filter((each) => entered[each.name] !== toField(each, values[each.name]))
  .map((each) => ({...each, value: fromField(each, entered[each.name], domain)}));

/** The changes for a request. The API would take a size without its unit for bytes, which nobody means. */
export function settingsBody(/** @type {ReturnType<typeof changedSettings>} */ changes) {
  const bare = changes.find(({type, value}) => type === 'size' && /^[\d\s.,]*[1-9][\d\s.,]*$/.test(value));
  if (bare) {
    throw new Error(t('needsUnit', settingLabel(bare.name), bare.value.trim()));
  }
  return Object.fromEntries(changes.map(({name, value}) => [name, value]));
}

const choiceLabel = (/** @type {string} */ choice) => (choice ? t.or(`choice.${choice}`, choice) : common('default'));

/** What applies while a setting has no value. */
function defaultText(/** @type {Api.SettingDefinition} */ definition) {
  const {name, defaultValue} = definition;
  if (/^(max-|recipients-)/.test(name)) {
    return t('noLimit');
  }
  if (/-(expiry|rotation)$/.test(name)) {
    return common('never');
  }
  return defaultValue ? valueText(definition, defaultValue) : t.or(`${name}.default`, common('none'));
}

export function valueText(/** @type {Api.SettingDefinition} */ {type, choices}, /** @type {string} */ value) {
  if (type === 'duration') {
    return value.endsWith('d') ? period(parseInt(value, 10) * 86_400) : choiceLabel(value);
  }
  if (type === 'size') {
    return sizeField(value);
  }
  return type === 'secret' ? '••••••••' : choices.length ? choiceLabel(value) : value;
}

/** @returns {import('../parts/dialog.js').Field} */
export function settingField(/** @type {Api.SettingDefinition} */ definition, /** @type {string} */ value) {
  const {name, type, choices, description} = definition;
  return {
    name,
    label: settingLabel(name),
    // The server describes its settings in English only.
    hint: [language === 'en' ? description : '', isInDays(definition) ? t('inDays') : '', type === 'size' ? t('sizeHint') : ''].join(' ').trim(),
    value: toField(definition, value),
    isOptional: true,
    type: type === 'secret' ? 'password' : 'text',
    options: choices.length ? ['', ...choices].map((each) => [each, each ? choiceLabel(each) : `${common('default')} (${defaultText(definition)})`]) : undefined,
  };
}
