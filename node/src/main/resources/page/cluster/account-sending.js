// An account's outbound mail: its counts, limits and hold.
import {html} from '../parts/html.js';
import {state} from '../parts/state.js';
import {domainOf} from './account-views.js';
import {ask, part} from './api.js';
import {commandButton, word} from './command.js';
import {number} from './format.js';
import {cardView, factsView, href} from './layout.js';
import {t} from './texts/account-page.js';
import {t as common} from './texts/common.js';

/** @typedef {import('./command.js').Command} Command */

const COUNTS = /** @type {const} */ (['recipients', 'delivered', 'unknownUsers', 'policyBounces', 'complaints']);

/** @type {import('./account-page.js').Tab} */
export const SENDING_TAB = {
  key: 'sending',
  label: t('outgoing'),
  requests: (address) => ({
    sending: `GET /v1/accounts/${part(address)}/sending`,
    limits: `GET /v1/accounts/${part(address)}/sending-limits`,
    override: `GET /v1/accounts/${part(address)}/abuse-override`,
    ...(state.caller.operator && {poolAccounts: 'GET /v1/pool-accounts'}),
  }),
  view: ({address, held}, {sending, limits, override, poolAccounts}) => {
    const pool = poolAccounts?.find(({account}) => account === address)?.pool ?? '';
    const review = html`<a class="button" href=${href('deliverability', domainOf(address))}>${t('reviewHeld')}</a>`;
    return [
      cardView({title: t('lastDay')}, factsView(COUNTS.map((key) => [t(key), number(sending.last24Hours[key])]))),
      cardView({name: 'limits', title: t('limits'), actions: commandButton(editLimits(address, limits))},
        factsView([[t('perHour'), limitText(limits.recipientsPerHour)], [t('perDay'), limitText(limits.recipientsPerDay)]])),
      cardView({title: t('holdTitle'), text: t(held ? 'isHeld' : 'holdText'), actions: held ? review : commandButton(hold(address))}),
      cardView({name: 'abuse', title: t('abuse'), text: sending.finding, actions: commandButton(editOverride(address, override))},
        factsView([[t('abuseMode'), t.or(sending.mode)], [t('threshold'), limitText(override.recipientsPerDay)]])),
      poolAccounts && cardView({title: t('pool'), text: pool || t('asDomain'), actions: commandButton(editPool(address, pool))}),
    ];
  },
};

const limitText = (/** @type {number | null} */ limit) => (limit === null ? t('asDomain') : number(limit));

const countField = (/** @type {string} */ name, /** @type {string} */ label, /** @type {number | null} */ value) => ({name, label, type: 'number', isOptional: true, value: String(value ?? '')});

const countOf = (/** @type {string} */ typed) => (typed ? Number(typed) : null);

const OPERATOR_SETTING = {button: common('edit'), confirm: common('save'), text: t('emptyIsDomain'), isForOperators: true};

/** @returns {Command} */
const editLimits = (/** @type {string} */ address, /** @type {Api.SendingLimitsBody} */ limits) => ({
  ...OPERATOR_SETTING,
  title: t('limits'),
  fields: [countField('hour', t('perHour'), limits.recipientsPerHour), countField('day', t('perDay'), limits.recipientsPerDay)],
  line: ({hour, day}) => `staffetta account limits ${word(address)} --recipients-per-hour ${hour || 'default'} --recipients-per-day ${day || 'default'}`,
  run: ({hour, day}) => ask(`PUT /v1/accounts/${part(address)}/sending-limits`, {recipientsPerHour: countOf(hour), recipientsPerDay: countOf(day)}),
});

/** @returns {Command} */
const editOverride = (/** @type {string} */ address, /** @type {Api.AbuseOverrideBody} */ override) => ({
  ...OPERATOR_SETTING,
  title: t('abuse'),
  fields: [
    {name: 'mode', label: t('abuseMode'), value: override.mode ?? '', options: [['', t('asDomain')], ['off', t('off')], ['warn', t('warn')], ['hold', t('hold')]]},
    countField('day', t('threshold'), override.recipientsPerDay),
  ],
  run: ({mode, day}) => ask(`PUT /v1/accounts/${part(address)}/abuse-override`, {mode: mode || null, recipientsPerDay: countOf(day)}),
});

/** @returns {Command} */
const editPool = (/** @type {string} */ address, /** @type {string} */ value) => ({
  ...OPERATOR_SETTING,
  title: t('pool'),
  fields: [{name: 'pool', label: t('pool'), value, isOptional: true}],
  run: ({pool}) => ask(`PUT /v1/accounts/${part(address)}/pool`, {pool: pool || null}),
});

/** @returns {Command} */
const hold = (/** @type {string} */ address) => ({
  title: t('hold'),
  button: t('hold'),
  text: t('holdText'),
  fields: [{name: 'reason', label: t('holdReason')}],
  line: ({reason}) => `staffetta held add ${word(address)} --reason ${word(reason)}`,
  run: ({reason}) => ask(`POST /v1/holds/${part(address)}`, {reason}),
});
