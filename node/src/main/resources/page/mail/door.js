import {brandView, loadBrandOfField} from '../parts/brand.js';
import {begin} from '../parts/dialog.js';
import {html} from '../parts/html.js';
import {notify} from '../parts/notice.js';
import {enteredAddress, isSsoOffered, startSso} from '../parts/sso.js';
import {change, state} from '../parts/state.js';
import {abandonDrafts, saveAll} from './autosave.js';
import {hasUnsavedDrafts} from './draft-status.js';
import {close} from './draft.js';
import {beginLogout, completeLogout} from './logout.js';
import {markUnreachable, reach, reasonOf} from './reach.js';
import {clearStorage} from './storage.js';
import {t} from './texts.js';

const PROVIDER_LOGOUT = 'staffetta-provider-logout';
const SAVE_TIMEOUT_MS = 10_000;

/**
 * Logs in: the browser gets a cookie that no script can read, and that every node knows.
 * @param {Record<string, string>} who address, password, and a code where one was asked for
 * @returns {Promise<{outcome: 'in' | 'code' | 'enrolment' | 'wrong', begun?: import('./main.js').Begun}>}
 */
async function logIn(who) {
  const response = await reach('/login', {method: 'POST', headers: {'Content-Type': 'application/json'}, body: JSON.stringify(who)});
  if (response.status === 401 || response.status === 403) {
    const reason = await response.text();
    if (reason.includes('suspended') || reason.includes('single sign-on')) {
      throw new Error(t(reason.includes('suspended') ? 'suspended' : 'ssoRequired'));
    }
    return {outcome: 'wrong'};
  }
  if (!response.ok) {
    throw new Error(await response.text());
  }
  const begun = await response.json();
  if (begun.wants === 'code') {
    change({factors: {hasTotp: true, ...begun}});
  }
  return begun.wants ? {outcome: begun.wants} : {outcome: 'in', begun};
}

/** Logs out. That removes the drafts from this browser, so it asks first if the server lacks any of them. */
export async function logOut() {
  close();
  if (!state.isAlone) {
    await Promise.race([saveAll(), new Promise((resolve) => setTimeout(resolve, SAVE_TIMEOUT_MS))]);
  }
  const run = () => endSession().catch((failure) => notify(t('notDone', reasonOf(failure))));
  const text = [state.jobs && t('logOutWorking'), hasUnsavedDrafts() && t('logOutUnsaved')].filter(Boolean).join(' ');
  text ? begin({title: t('logOut'), text, button: t('logOutAnyway'), isDanger: true, run}) : await run();
}

async function endSession() {
  const {logoutUrl} = state.isAlone ? {logoutUrl: ''}
    : await fetch('/login/sso/link', {signal: AbortSignal.timeout(SAVE_TIMEOUT_MS)}).then((response) => response.json()).catch(() => ({}));
  abandonDrafts();
  change({isIn: null});
  const erased = clearStorage();
  const [isConfirmed] = await Promise.all([beginLogout().then(completeLogout).then(() => true, () => false), erased]);
  if (logoutUrl) {
    sessionStorage.setItem(PROVIDER_LOGOUT, logoutUrl);
  }
  // Offline, only the service worker can load the page again.
  isConfirmed || navigator.serviceWorker?.controller ? location.reload() : markUnreachable();
}

async function logInAtProvider(/** @type {string} */ address) {
  if (address) {
    const outcome = await startSso(address, false);
    change({doorTrouble: outcome === 'leaving' ? '' : t(outcome === 'none' ? 'ssoNone' : 'ssoUnavailable')});
  }
}

let isSsoAsked = false;

/** Asks the server when the login page is first shown. */
function ssoView() {
  if (!isSsoAsked) {
    isSsoAsked = true;
    const providerLogout = sessionStorage.getItem(PROVIDER_LOGOUT);
    sessionStorage.removeItem(PROVIDER_LOGOUT);
    isSsoOffered().then((hasSso) => hasSso && change({hasSso, providerLogout}));
  }
  return state.hasSso ? html`<button type="button" class="sso" @click=${(/** @type {Event} */ event) => logInAtProvider(enteredAddress(event))}>${t('ssoLogIn')}</button>
    ${state.providerLogout ? html`<p><a href=${state.providerLogout} rel="noreferrer">${t('ssoLogOut')}</a></p>` : ''}` : '';
}

/** @type {Promise<typeof import('./door-passkey.js')> | null} */
let passkeys = null;

addEventListener('shut-out', () => state.isIn && (passkeys = null));

/** Loads what passkeys need each time that the login page appears. */
function loadPasskeys() {
  passkeys ??= import('./door-passkey.js').then(async (module) => {
    await module.start();
    change({passkeyDoor: module});
    return module;
  });
  return passkeys;
}

async function entered(/** @type {SubmitEvent} */ event) {
  event.preventDefault();
  const who = /** @type {Record<string, string>} */ (Object.fromEntries(new FormData(/** @type {HTMLFormElement} */ (event.target))));
  if (!who.password) {
    await logInAtProvider(who.address);
    return;
  }
  change({isBusy: true, doorTrouble: ''});
  try {
    const {outcome, begun} = await logIn(who);
    // The password was right when the code was asked for.
    const isCodeWrong = outcome === 'wrong' && Boolean(who.code);
    change({isBusy: false, wantsCode: outcome === 'code' || isCodeWrong, doorTrouble: isCodeWrong ? t('wrongCode') : outcome === 'wrong' ? t('wrongLogin') : ''});
    setTimeout(focusCode);
    if (outcome === 'enrolment') {
      await (await loadPasskeys()).enrol({address: who.address, password: who.password});
    }
    if (outcome === 'in') {
      dispatchEvent(new CustomEvent('entered', {detail: begun}));
    }
  } catch (refusal) {
    change({isBusy: false, doorTrouble: /** @type {Error} */ (refusal).message});
  }
}

const focusCode = () => /** @type {HTMLElement | null} */ (document.querySelector('input[name=code]'))?.focus();

function toggleRecoveryCode() {
  change({isPhoneLost: !state.isPhoneLost, doorTrouble: ''});
  setTimeout(focusCode);
}

/** The ways out of the second step: to the other kind of code, and back to the password. */
const codeLinksView = (/** @type {boolean} */ isPhoneLost) => html`
  <p><button type="button" class="link" @click=${toggleRecoveryCode}>${t(isPhoneLost ? 'noRecoveryCode' : 'phoneLost')}</button></p>
  <p><button type="button" class="link" @click=${() => change({wantsCode: false, isPhoneLost: false, doorTrouble: ''})}>${t('back')}</button></p>`;

/** The page before somebody is logged in. */
export function doorView(/** @type {any} */ all) {
  loadPasskeys();
  return formView({...all, hasPasskey: all.wantsCode && all.factors.hasPasskey, needsPasskey: all.wantsCode && !all.factors.hasTotp && !all.isPhoneLost});
}

const formView = (/** @type {any} */ {isBusy, wantsCode, isPhoneLost, doorTrouble, passkeyDoor, hasPasskey, needsPasskey}) => html`<main class="door">
  <form @submit=${entered}>
    <h1 class="mark">${brandView()}</h1>
    <label ?hidden=${wantsCode}>${t('address')}<input name="address" type="email" autocomplete="username webauthn" placeholder="anna@example.com" required autofocus @change=${loadBrandOfField}></label>
    <label ?hidden=${wantsCode}>${t('password')}<input name="password" type="password" autocomplete="current-password" ?required=${!state.hasSso}></label>
    ${needsPasskey
      ? passkeyDoor?.confirmView(true)
      : wantsCode
      ? html`${isPhoneLost ? '' : html`<p>${t('codeWanted')}</p>`}
          <label>${t(isPhoneLost ? 'recoveryCode' : 'code')}<input name="code" autocomplete=${isPhoneLost ? 'off' : 'one-time-code'} inputmode=${isPhoneLost ? 'text' : 'numeric'}
            autocapitalize="none" spellcheck="false" required><small>${t(isPhoneLost ? 'recoveryCodeHint' : 'codeHint')}</small></label>`
      : ''}
    ${doorTrouble ? html`<p class="wrong" role="alert">${doorTrouble}</p>` : ''}
    ${needsPasskey ? '' : html`<button class="first" ?disabled=${isBusy}>${t('logIn')}</button>`}
    ${!wantsCode ? passkeyDoor?.aloneView() : hasPasskey && !needsPasskey ? passkeyDoor?.confirmView(false) : ''}
    ${wantsCode ? '' : ssoView()}
    ${wantsCode ? codeLinksView(isPhoneLost) : html`<p><a href="/recovery">${t('forgotPassword')}</a></p>`}
  </form></main>`;
