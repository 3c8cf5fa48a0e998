import {begin} from '../parts/dialog.js';
import {html} from '../parts/html.js';
import {iconButton} from '../parts/icons.js';
import {choosePatience, patience} from '../parts/notice.js';
import {loadTexts as loadSignInTexts} from '../parts/sign-in/texts.js';
import {change, state} from '../parts/state.js';
import {logOut} from './door.js';
import {loadIdentities} from './identities.js';
import {LOGIN_LOCK, exportPath, isSupport, userName} from './jmap.js';
import {trust} from './letter.js';
import {folderLink, go} from './place.js';
import {deviceView, languageChanged} from './settings/device.js';
import {own, proofFields, prove} from './settings/own-account.js';
import {saveAccountLanguage} from './account-status.js';
import {chooseLanguage, languages, t} from './texts.js';

export async function loadSettings() {
  const [, {isLinked}, programs, {identitiesView}, {loadSenderLists, senderListsView}, {closeDeletedMail, deletedMailView}, rules] = await Promise.all([
    isSupport() || loadSecurity(), own('GET sso/link').catch(() => ({})), isSupport() ? [] : own('GET programs'),
    import('./settings/identities.js'), import('./settings/sender-lists.js'), import('./settings/deleted-mail.js'), import('./rules/cards.js'), loadIdentities(true),
  ]);
  change({isLinked, programs, identitiesView, senderListsView, deletedMailView});
  closeDeletedMail();
  await Promise.all([rules.load(), loadSenderLists(), loadMailClient()]);
}

async function loadSecurity() {
  const [{loadSecondFactors, secondFactorsView}, {loadSessions, sessionsView}, {loadRecoveryAddress, recoveryAddressView}] = await Promise.all([
    import('./settings/second-factors.js'), import('./settings/sessions.js'), import('./settings/recovery-address.js'), loadSignInTexts(),
  ]);
  await Promise.all([loadSecondFactors(), loadSessions(), loadRecoveryAddress()]);
  change({secondFactorsView, sessionsView, recoveryAddressView});
}

async function loadMailClient() {
  const {fetchServers, serversView} = await import('../password/mail-client.js');
  const servers = await fetchServers(userName());
  change({mailClientView: servers.length ? () => serversView(servers, t) : undefined});
}

/** Characters of a password that somebody chooses here (docs/use/webmail.md). */
const SHORTEST = 8;

async function generate() {
  const {generatePassword} = await import('../password/rule.js');
  change({values: {...state.values, next: generatePassword()}, shown: 'next'});
}

const generatorView = () => html`<p><button type="button" @click=${generate}>${t('generatePassword')}</button></p>`;

const changePassword = () => begin({
  title: t('newPassword'),
  text: t('passwordText'),
  button: t('change'),
  fields: [...proofFields(t('oldPassword')), {name: 'next', label: t('newPassword'), type: 'password', complete: 'new-password', hint: t('passwordHint'), least: SHORTEST, after: generatorView}],
  run: async (values) => {
    const body = await prove(values);
    await navigator.locks.request(LOGIN_LOCK, () => own('PUT password', body));
    loadSecurity();
    return t('passwordChanged');
  },
});

/** Something that is to be read, and then is gone. */
const show = (/** @type {string} */ title, /** @type {string} */ text, /** @type {string} */ secret, /** @type {(() => unknown)=} */ body = undefined) =>
  setTimeout(() => begin({title, text, body, line: () => secret, button: 'OK', isNews: true, run: async () => {}}));

const addProgram = () => begin({
  title: t('appPassword'),
  text: t('appPasswordsText'),
  button: t('make'),
  fields: [
    {name: 'name', label: t('name')},
    {name: 'scope', label: t('appScope'), options: [['all', t('appScopeAll')], ['mail', t('appScopeMail')], ['dav', t('appScopeDav')]]},
    ...(state.isLinked ? [] : proofFields()),
  ],
  run: async (values) => {
    const {name} = values;
    const {password} = await own('POST programs', await prove(values));
    await loadSettings();
    show(name, t('appPasswordText'), password, state.mailClientView);
  },
});

const removeProgram = (/** @type {string} */ name) => begin({
  title: t('removeProgram', name),
  text: t('removeProgramText'),
  button: t('remove'),
  isDanger: true,
  run: async () => {
    await own('DELETE programs', {name});
    await loadSettings();
  },
});

/** Seconds. */
const PATIENCES = [10, 30, 60, 120];

/** What support sees: the settings that affect mail. */
const readOnlyView = () => html`<main class="settings" tabindex="0">
  <header class="line">${iconButton('back', t('back'), () => go(folderLink(state.folders[0].id)))}<h1 class="grow">${t('settings')}</h1></header>
  <fieldset disabled>${state.identitiesView?.()}${state.cards?.(state)}${state.senderListsView?.()}</fieldset></main>`;

/** What the reader may choose. */
export const settingsView = (/** @type {any} */ {programs, picturesOf, folders, cards, ...all}) => isSupport() ? readOnlyView() : html`<main class="settings" tabindex="-1">
  <header class="line">${iconButton('back', t('back'), () => go(folderLink(folders[0].id)))}<h1 class="grow">${t('settings')}</h1><button @click=${logOut}>${t('logOut')}</button></header>
  ${all.forwardingViews?.settingsCard()}
  ${all.identitiesView?.() ?? ''}
  <section class="card">
    <label>${t('language')}<select @change=${(/** @type {any} */ event) => chooseLanguage(event.target.value).then(loadSignInTexts).then(languageChanged).then(() => saveAccountLanguage())}>
      ${languages.map((each) => html`<option value=${each} ?selected=${each === t.language}>${new Intl.DisplayNames(each, {type: 'language'}).of(each)}</option>`)}</select>
      ${t.language === 'en' ? '' : html`<small>${t('languageNote')}</small>`}</label>
    <label>${t('patience')}<select @change=${(/** @type {any} */ event) => choosePatience(event.target.value)}>
      ${PATIENCES.map((each) => html`<option value=${each} ?selected=${each === patience()}>${t('seconds', each)}</option>`)}</select>
      <small>${t('patienceText')}</small></label>
  </section>
  ${deviceView()}
  ${cards?.({folders, ...all}) ?? ''}
  ${all.senderListsView?.() ?? ''}
  ${all.deletedMailView?.() ?? ''}
  <section class="card export"><div class="line"><h2 class="grow">${t('exportMail')}</h2><a class="button" href=${exportPath()} download>${t('exportMailDownload')}</a></div>
    <p class="soft">${t('exportMailText')}</p></section>
  ${state.isLinked ? html`<section class="card"><h2>${t('password')}</h2><p class="soft">${t('ssoPassword')}</p></section>` : html`
  <section class="card"><div class="line"><h2 class="grow">${t('password')}</h2><button @click=${changePassword}>${t('change')}</button></div></section>`}
  ${state.isLinked && !state.isTwoFactorOn ? '' : all.secondFactorsView?.() ?? ''}
  ${all.recoveryAddressView?.() ?? ''}
  <section class="card"><div class="line"><h2 class="grow">${t('appPasswords')}</h2><button @click=${addProgram}>${t('make')}</button></div>
    <p class="soft">${t('appPasswordsText')}</p>
    ${(programs ?? []).map((/** @type {any} */ each) => html`<p class="line"><span class="grow">${each.name} <span class="soft small">${each.mail && each.dav ? t('appScopeAll') : each.dav ? t('appScopeDav') : t('appScopeMail')} · ${each.lastUsed ? t('lastUsed', new Date(each.lastUsed).toLocaleDateString(t.locale)) : t('neverUsed')}</span></span>
      <button @click=${() => removeProgram(each.name)}>${t('remove')}</button></p>`)}</section>
  ${all.sessionsView?.() ?? ''}
  ${all.mailClientView ? html`<section class="card"><h2>${t('mailClient')}</h2>${all.mailClientView()}</section>` : ''}
  ${picturesOf.size
    ? html`<section class="card"><h2>${t('picturesOf')}</h2>${[...picturesOf].map((each) => html`<p class="line"><span class="grow">${each}</span>
        <button @click=${() => trust(each, false)}>${t('remove')}</button></p>`)}</section>`
    : ''}
</main>`;
