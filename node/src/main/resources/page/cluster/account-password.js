import {lineView} from '../parts/dialog.js';
import {html} from '../parts/html.js';
import {icon} from '../parts/icons.js';
import {change, state} from '../parts/state.js';
import {MIN_PASSWORD_LENGTH, generatePassword, refusalKey} from '../password/rule.js';
import {showReport} from './account-report.js';
import {ask, part} from './api.js';
import {WORDS, word} from './command.js';
import {localTime} from './format.js';
import {copyButton} from './layout.js';
import {t as common} from './texts/common.js';
import {t} from './texts/password.js';

/** @typedef {import('./command.js').Command} Command */

/** @typedef {import('../parts/dialog.js').Field} Field */

const generate = () => change({values: {...state.values, password: generatePassword()}, shown: 'password'});

/** @type {Field} */
export const PASSWORD_FIELD = {
  name: 'password',
  label: t('newPassword'),
  type: 'password',
  complete: 'new-password',
  least: MIN_PASSWORD_LENGTH,
  hint: t('rule', MIN_PASSWORD_LENGTH),
  after: ({password}) => html`<div class="line"><button type="button" @click=${generate}>${t('generate')}</button>${password ? copyButton(password) : ''}</div>`,
};

/** @type {Field[]} */
export const LINK_OR_PASSWORD_FIELDS = [
  {name: 'method', label: common('password'), options: [['link', t('byLink')], ['password', t('byPassword')]]},
  {...PASSWORD_FIELD, isShown: ({method}) => method === 'password'},
];

/** The refusal of a common password in the page's language; any other as it is. */
export const translateRefusal = (/** @type {string} */ message) => t.or(refusalKey(message), message);

/** @returns {never} */
export function explainRefusal(/** @type {Error} */ failure) {
  throw Object.assign(failure, {message: translateRefusal(failure.message)});
}

/** @returns {Promise<Api.NewPasswordLink>} */
export const createLink = (/** @type {string} */ address, expires = '7d') => ask(`POST /v1/accounts/${part(address)}/password-link`, {expires});

export function showLink(/** @type {string} */ address, /** @type {Api.NewPasswordLink} */ {url, expires}) {
  const message = `${t('linkMessage', address, localTime(expires))}\r\n\r\n${url}`;
  showReport(t('linkFor', address), () => html`<p>${t('linkAdvice', localTime(expires))}</p>${lineView(url, WORDS)}
    <p><a class="button" href="mailto:?subject=${part(t('choose'))}&body=${part(message)}">${icon('sent')}${t('sendLink')}</a></p>`);
}

/** @returns {Command} */
export const resetPassword = (/** @type {string} */ address) => ({
  title: t('resetTitle', address),
  button: t('reset'),
  text: t('resetText'),
  fields: [
    ...LINK_OR_PASSWORD_FIELDS,
    {name: 'expires', label: t('validFor'), value: '7d', options: [['1h', t('hour')], ['1d', t('day')], ['7d', t('week')], ['30d', t('month')]], isShown: ({method}) => method === 'link'},
    {name: 'sameUser', label: t('sameUser'), type: 'checkbox', isShown: ({method}) => method === 'password'},
  ],
  line: ({method, expires, sameUser}) => `staffetta account ${method === 'link' ? `password-link --expires ${expires}` : `passwd${sameUser ? ' --same-user' : ''}`} ${word(address)}`,
  run: async ({method, password, expires, sameUser}) =>
    method === 'link' ? showLink(address, await createLink(address, expires)) : ask(`PUT /v1/accounts/${part(address)}/password?refuse-common-passwords=true&same-user=${Boolean(sameUser)}`, {password}).catch(explainRefusal),
});

/** @returns {Command} */
export const revokeLink = (/** @type {string} */ address) => ({
  title: t('revokeLink'),
  button: t('revokeLink'),
  line: () => `staffetta account password-link --revoke ${word(address)}`,
  run: () => ask(`DELETE /v1/accounts/${part(address)}/password-link`),
});
