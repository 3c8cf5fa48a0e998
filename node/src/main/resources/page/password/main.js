// The page of an invitation or reset link, whose token is the URL's fragment.
import {t} from '../cluster/texts/password.js';
import {brandView, loadBrand} from '../parts/brand.js';
import {html, live} from '../parts/html.js';
import {icon} from '../parts/icons.js';
import {change, show, state} from '../parts/state.js';
import {fetchServers, serversView} from './mail-client.js';
import {send} from './request.js';
import {MIN_PASSWORD_LENGTH, generatePassword} from './rule.js';

const token = location.hash.slice(1);

/** The user has asked for this link, and can ask for another. */
const isReset = token.startsWith('r.');

async function save(/** @type {Event} */ event) {
  event.preventDefault();
  if (!state.isShown && state.password !== state.repeated) {
    change({problem: t('mismatch')});
  } else if (await send('PUT', '/password', {token, password: state.password, code: state.code})) {
    history.replaceState(null, '', '/');
    change({isDone: true});
    change({servers: await fetchServers()});
  }
}

const passwordInput = (/** @type {string} */ name) => html`<input name=${name} type=${state.isShown ? 'text' : 'password'} autocomplete="new-password"
  dir="ltr" autocapitalize="none" spellcheck="false" required minlength=${MIN_PASSWORD_LENGTH} .value=${live(state[name])}
  @input=${(/** @type {Event} */ event) => change({[name]: /** @type {HTMLInputElement} */ (event.target).value})}>`;

const codeView = () => html`<label>${t('code')}<input name="code" autocomplete="one-time-code" dir="ltr" autocapitalize="none" spellcheck="false" required
  @input=${(/** @type {Event} */ event) => change({code: /** @type {HTMLInputElement} */ (event.target).value})}><small>${t('codeHint')}</small></label>`;

const endedView = () => html`<p class="wrong" role="alert">${t(isReset ? 'resetEnded' : 'linkEnded')}</p>
  ${isReset ? html`<a class="button" href="/recovery">${t('requestAnother')}</a>` : ''}`;

const fieldsView = () => html`
  <label>${t('yourAddress')}<input type="email" autocomplete="username" readonly .value=${state.address}></label>
  <label>${t('newPassword')}<span class="secret">${passwordInput('password')}
    <button type="button" class="plain only-icon" aria-label=${t('show')} aria-pressed=${state.isShown} @click=${() => change({isShown: !state.isShown})}>${icon('eye')}</button></span>
    <small>${t('rule', MIN_PASSWORD_LENGTH)}</small></label>
  ${state.isShown ? '' : html`<label>${t('repeat')}${passwordInput('repeated')}</label>`}
  <button type="button" class="link" @click=${() => change({password: generatePassword(), isShown: true})}>${t('generate')}</button>
  ${state.needsCode ? codeView() : ''}
  <button class="first" ?disabled=${state.isBusy}>${t('setPassword')}</button>`;

const doneView = () => html`<p role="status">${t(state.needsAppPassword ? 'nowLogInToWebmail' : 'nowLogIn', state.address)}</p><a class="button" href="/">${t('openWebmail')}</a>
  ${state.servers?.length ? html`<h2>${t('mailClient')}</h2>${serversView(state.servers, t)}` : ''}`;

document.title = t('choose');
change({password: '', repeated: '', isShown: false});
show(() => html`<div class="stage"><main class="door"><form @submit=${save}>
  <p class="mark">${brandView()}</p>
  <h1>${t(state.isDone ? 'isSet' : 'choose')}</h1>
  ${state.isDone ? doneView() : state.address ? fieldsView() : ''}
  ${state.hasEnded ? endedView() : ''}
  ${state.problem ? html`<p class="wrong" role="alert"><bdi>${state.problem}</bdi></p>` : ''}
</form></main></div>`);
addEventListener('hashchange', () => location.reload());
change(await (await send('POST', '/password', {token}))?.json());
loadBrand(state.address);
