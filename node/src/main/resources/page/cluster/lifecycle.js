// Commands that suspend, rename and remove an account.
import {domainOf, inDomain, isOwnAccount} from './account-views.js';
import {ask, part} from './api.js';
import {word} from './command.js';
import {href} from './layout.js';
import {withQuery} from './paging.js';
import {t} from './texts/accounts.js';

/** @typedef {import('./command.js').Command} Command */

/** @type {import('../parts/dialog.js').Field} */
export const INBOUND_FIELD = {name: 'inbound', label: t('inbound'), options: [['keep', t('inboundKeep')], ['defer', t('inboundDefer')]]};

/** @returns {Command} */
export const withTypedConfirmation = (/** @type {string} */ expected, /** @type {Command} */ command) => ({
  ...command,
  isDanger: true,
  fields: [{name: 'again', label: t('typeToConfirm', expected)}],
  run: (values) => (values.again.trim() === expected ? command.run(values) : Promise.reject(new Error(t('typeToConfirm', expected)))),
});

/** @returns {Command} */
export const suspendAccount = (/** @type {string} */ address) => ({
  title: t('suspendTitle', address),
  button: t('suspend'),
  text: isOwnAccount(address) ? t('ownWarning') : t('suspendText'),
  isDanger: true,
  fields: [INBOUND_FIELD],
  line: ({inbound}) => `staffetta account suspend ${word(address)} --inbound ${inbound}`,
  run: ({inbound}) => ask(`PUT /v1/accounts/${part(address)}/suspension`, {inbound}),
});

/**
 * @param {string} address
 * @param {string} by the party whose suspension is lifted; by default the caller
 * @returns {Command}
 */
export const resumeAccount = (address, by = '') => ({
  title: t('resumeTitle', address),
  button: t('resume'),
  isForOperators: by === 'operator',
  line: () => `staffetta account resume ${word(address)}${by && ` --by ${by}`}`,
  run: () => ask(withQuery(`DELETE /v1/accounts/${part(address)}/suspension`, {by})),
});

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

export const removeAccount = (/** @type {string} */ address) => withTypedConfirmation(address, {
  title: t('removeTitle', address),
  button: t('removeAccount'),
  text: `${t('removeText')} ${isOwnAccount(address) ? t('ownWarning') : ''}`,
  line: () => `staffetta account remove ${word(address)}`,
  run: async () => {
    await ask(`DELETE /v1/accounts/${part(address)}`);
    location.replace(href('domains', domainOf(address), 'accounts'));
  },
});
