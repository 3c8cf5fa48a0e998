// Requests by which users manage their own credentials, and the proof of identity that most of them need.
import {usePasskey} from '../../parts/sign-in/passkey.js';
import {explain, texts} from '../../parts/sign-in/texts.js';
import {change, state} from '../../parts/state.js';
import {refusalKey} from '../../password/rule.js';
import {userName} from '../jmap.js';
import {reach} from '../reach.js';
import {t} from '../texts.js';

/** @typedef {import('../../parts/dialog.js').Field} Field */

/**
 * @param {string} request method and path below /login
 * @param {object=} body
 */
export async function own(request, body) {
  const [method, path] = request.split(' ');
  const response = await reach(`/login/${path}`, {method, headers: {'Content-Type': 'application/json'}, body: body && JSON.stringify(body)});
  const text = await response.text();
  if (body && 'code' in body && state.isTwoFactorOn) {
    // It may have been a recovery code, which is used up also if the request fails later.
    own('GET two-factor').then((factorStatus) => change({factorStatus}), () => {});
  }
  if (!response.ok) {
    throw new Error(translate(text.trim(), body ?? {}) || String(response.status));
  }
  return text ? JSON.parse(text) : null;
}

/** A refusal in the user's language, or else as it came. */
const translate = (/** @type {string} */ refusal, /** @type {object} */ body) =>
  refusal === 'user name or password is wrong'
    ? 'passkey' in body ? texts.notAccepted : t('code' in body ? 'wrongPasswordOrCode' : 'wrongPassword')
    : refusal === 'this needs a recent login with single sign-on' ? t('ssoLogInAgain')
    : refusal.startsWith('too many wrong codes') ? t('tooManyCodes')
    : refusalKey(refusal) ? t(refusalKey(refusal) === 'tooCommon' ? 'tooCommon' : 'likeAddress')
    : refusal.startsWith('there is an app password') ? t('nameTaken') : explain(refusal);

/**
 * The fields of a dialog in which users prove again who they are. Pass their values through prove().
 * @returns {Field[]}
 */
export function proofFields(label = t('password')) {
  /** @type {{logsInAlone: boolean}[]} */
  const passkeys = state.passkeys ?? [];
  /** @type {[string, string][]} */
  const proofs = [['passkey', texts.passkey], ['both', texts.passwordAndPasskey], ['code', texts.passwordAndCode]];
  return [
    ...(passkeys.length ? [{name: 'proof', label: texts.confirmWith, options: proofs.slice(passkeys.some((each) => each.logsInAlone) ? 0 : 1)}] : []),
    {name: 'password', label, type: 'password', complete: 'current-password', isShown: ({proof}) => proof !== 'passkey'},
    ...(state.isTwoFactorOn ? [{name: 'code', label: t('code'), complete: 'one-time-code', isShown: (/** @type {Record<string, string>} */ {proof = 'code'}) => proof === 'code'}] : []),
  ];
}

/** A dialog's values as a request body, with a passkey's signature if the user chose that proof. */
export async function prove(/** @type {Record<string, string>} */ values) {
  if (!values.proof || values.proof === 'code') {
    return values;
  }
  const password = values.proof === 'both' ? values.password : '';
  return {...values, password, passkey: await usePasskey({address: userName(), password}, t('wrongPassword'))};
}
