import {html} from '../parts/html.js';
import {mark} from '../parts/icons.js';
import {change, state} from '../parts/state.js';
import {close} from './draft.js';
import {reach} from './reach.js';
import {clearStorage} from './storage.js';
import {t} from './texts.js';

/**
 * Logs in: the browser gets a cookie that no script can read, and that every node knows.
 * @param {Record<string, string>} who address, password, and a code where one was asked for
 * @returns {Promise<{outcome: 'in' | 'code' | 'wrong', begun?: import('./main.js').Begun}>}
 */
async function logIn(who) {
  const response = await reach('/login', {method: 'POST', headers: {'Content-Type': 'application/json'}, body: JSON.stringify(who)});
  if (response.status === 401 || response.status === 403) {
    if ((await response.text()).includes('suspended')) {
      throw new Error(t('suspended'));
    }
    return {outcome: 'wrong'};
  }
  if (!response.ok) {
    throw new Error(await response.text());
  }
  const begun = await response.json();
  return begun.wants === 'code' ? {outcome: 'code'} : {outcome: 'in', begun};
}

/** Leaves nothing of a letter here: the next one at this browser may be somebody else. */
export async function logOut() {
  if (state.letter) {
    await close();
  }
  await reach('/login', {method: 'DELETE'});
  clearStorage();
  location.reload();
}

async function entered(/** @type {SubmitEvent} */ event) {
  event.preventDefault();
  const who = /** @type {Record<string, string>} */ (Object.fromEntries(new FormData(/** @type {HTMLFormElement} */ (event.target))));
  change({isBusy: true, doorTrouble: ''});
  try {
    const {outcome, begun} = await logIn(who);
    // The password was right when the code was asked for.
    const isCodeWrong = outcome === 'wrong' && Boolean(who.code);
    change({isBusy: false, wantsCode: outcome === 'code' || isCodeWrong, doorTrouble: isCodeWrong ? t('wrongCode') : outcome === 'wrong' ? t('wrongLogin') : ''});
    setTimeout(focusCode);
    if (outcome === 'in') {
      dispatchEvent(new CustomEvent('entered', {detail: begun}));
    }
  } catch (refusal) {
    change({isBusy: false, doorTrouble: /** @type {Error} */ (refusal).message});
  }
}

const focusCode = () => /** @type {HTMLElement | null} */ (document.querySelector('input[name=code]'))?.focus();

function losePhone() {
  change({isPhoneLost: true, doorTrouble: ''});
  focusCode();
}

/** The page before somebody is logged in. */
export const doorView = (/** @type {any} */ {isBusy, wantsCode, isPhoneLost, doorTrouble}) => html`<main class="door">
  <form @submit=${entered}>
    <h1 class="mark">${mark} Staffetta</h1>
    <label ?hidden=${wantsCode}>${t('address')}<input name="address" type="email" autocomplete="username" placeholder="anna@example.com" required autofocus></label>
    <label ?hidden=${wantsCode}>${t('password')}<input name="password" type="password" autocomplete="current-password" required></label>
    ${wantsCode
      ? html`${isPhoneLost ? '' : html`<p>${t('codeWanted')}</p>`}
          <label>${t(isPhoneLost ? 'recoveryCode' : 'code')}<input name="code" autocomplete=${isPhoneLost ? 'off' : 'one-time-code'} inputmode=${isPhoneLost ? 'text' : 'numeric'}
            autocapitalize="none" spellcheck="false" required><small>${t(isPhoneLost ? 'recoveryCodeHint' : 'codeHint')}</small></label>
          ${isPhoneLost ? '' : html`<p><button type="button" class="link" @click=${losePhone}>${t('phoneLost')}</button></p>`}`
      : ''}
    ${doorTrouble ? html`<p class="wrong" role="alert">${doorTrouble}</p>` : ''}
    <button class="first" ?disabled=${isBusy}>${t('logIn')}</button>
  </form></main>`;
