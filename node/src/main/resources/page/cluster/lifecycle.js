// Commands that suspend and rename an account.
import {html} from '../parts/html.js';
import {domainOf, isOwnAccount} from './account-views.js';
import {ask, part} from './api.js';
import {commandButton, word} from './command.js';
import {inDomain, isSameAddress} from './input.js';
import {href, pill} from './layout.js';
import {t} from './texts/accounts.js';
import {t as offboarding} from './texts/offboarding.js';

/** @typedef {import('./command.js').Command} Command */

/** @type {import('../parts/dialog.js').Field} */
export const INBOUND_FIELD = {name: 'inbound', label: t('inbound'), options: [['keep', t('inboundKeep')], ['defer', t('inboundDefer')]]};

/** @returns {Command} */
export const withTypedConfirmation = (/** @type {string} */ expected, /** @type {Command} */ command) => ({
  ...command,
  isDanger: true,
  fields: [...command.fields ?? [], {name: 'again', label: t('typeToConfirm', expected)}],
  run: (values) => (isSameAddress(values.again, expected) ? command.run(values) : Promise.reject(new Error(t('typeToConfirm', expected)))),
});

/** @returns {Command} */
export const suspendAccount = (/** @type {string} */ address) => ({
  title: t('suspendTitle', address),
  button: t('suspend'),
  text: isOwnAccount(address) ? t('ownWarning') : t('suspendText'),
  isDanger: true,
  fields: [{...INBOUND_FIELD, options: [...INBOUND_FIELD.options ?? [], ['forward', offboarding('inboundForward')]]}],
  line: ({inbound}) => `staffetta account suspend ${word(address)} --inbound ${inbound}`,
  run: ({inbound}) => ask(`PUT /v1/accounts/${part(address)}/suspension`, {inbound}),
});

/** Marks a forward or an auto-reply that a suspension stops; empty if it works. */
export function inactiveView(/** @type {string} */ address, /** @type {Api.SuspensionResponse} */ suspension) {
  if (!suspension.domainSuspended && (!suspension.suspended || suspension.inbound === 'forward')) {
    return '';
  }
  return html`<p class="line inactive">${pill(offboarding('inactive'), 'warn')}<span class="grow soft">${offboarding('inactiveText')}</span>
    ${suspension.domainSuspended ? '' : commandButton({
      title: offboarding('activate'),
      button: offboarding('activate'),
      text: offboarding('activateText'),
      isForOperators: suspension.by === 'operator',
      line: () => `staffetta account suspend ${word(address)} --inbound forward`,
      run: () => ask(`PUT /v1/accounts/${part(address)}/suspension`, {inbound: 'forward'}),
    })}</p>`;
}

/** @returns {Command} */
export const renameAccount = (/** @type {string} */ address) => ({
  title: t('changeAddress'),
  button: t('changeAddress'),
  text: t('renameText'),
  fields: [{name: 'to', label: t('newAddress'), value: address}],
  line: ({to}) => `staffetta account rename ${word(address)} ${word(inDomain(to, domainOf(address)))}`,
  run: async (values) => {
    const to = inDomain(values.to, domainOf(address));
    await ask(`POST /v1/accounts/${part(address)}/rename`, {to});
    location.replace(href('accounts', to));
  },
});
