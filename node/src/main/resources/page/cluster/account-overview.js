import {bytes} from '../parts/amounts.js';
import {html} from '../parts/html.js';
import {state} from '../parts/state.js';
import {fetchMemberships, membershipsCard} from './account-aliases.js';
import {mailClientCard} from './account-mail-client.js';
import {changeQuota} from './account-quota.js';
import {saveFile} from './account-report.js';
import {findDeletedMail, purgeDeleted} from './account-undelete.js';
import {dayOrNever, domainOf, marksView, storageView} from './account-views.js';
import {ask, askPage, isHttps, part} from './api.js';
import {commandButton, word} from './command.js';
import {cardView, copyView, factsView} from './layout.js';
import {renameAccount} from './lifecycle.js';
import {offboardingCard, removeButton} from './offboarding.js';
import {t} from './texts/account-page.js';
import {t as common} from './texts/common.js';

/** @typedef {import('./command.js').Command} Command */

const DOWNLOAD_TIMEOUT_MILLIS = 6 * 3600_000;

/** @type {import('./account-page.js').Tab} */
export const OVERVIEW_TAB = {
  key: 'overview',
  label: common('overview'),
  requests: (address) => ({
    login: `GET /v1/accounts/${part(address)}/last-login`,
    quota: `GET /v1/accounts/${part(address)}/quota`,
    administrators: `GET /v1/domains/${part(domainOf(address))}/administrators`,
    memberships: fetchMemberships(address),
    calendar: `GET /v1/accounts/${part(address)}/room`,
    offboarding: `GET /v1/accounts/${part(address)}/offboarding`,
  }),
  view: (account, {login, quota, administrators, memberships, calendar, offboarding, suspension}) => {
    const {address} = account;
    const isAdministrator = administrators.some((each) => each.address === address && each.state !== 'ended');
    return [
      cardView({title: t('profile'), actions: [commandButton(changeName(account)), commandButton(renameAccount(address))]}, factsView([
        [common('name'), account.name || common('none')],
        [common('address'), address],
        [common('status'), marksView(account, suspension.domainSuspended)],
        [t('lastLogin'), dayOrNever(login.day) + (login.protocol ? ` · ${login.protocol === 'jmap' ? t('web') : login.protocol.toUpperCase()}` : '')],
      ])),
      cardView({title: t('storage'), actions: commandButton(changeQuota(address, quota.limit))}, storageView(account)),
      cardView({title: t('role'), text: t(isAdministrator ? 'isAdministrator' : 'isUser'), actions: commandButton(isAdministrator ? demote(address) : promote(address))},
        isAdministrator ? consoleUrlView() : ''),
      membershipsCard(domainOf(address), memberships),
      roomCard(address, calendar),
      mailClientCard(),
      offboardingCard(account, offboarding),
      state.caller.readOnly ? '' : cardView({title: t('data')},
        html`<div class="line">${[findDeletedMail, downloadMail, purgeDeleted].map((command) => commandButton(command(address)))}${removeButton(address)}</div>`),
    ];
  },
};

const roomCard = (/** @type {string} */ address, /** @type {Api.RoomResponse} */ calendar) => (calendar.room
  ? cardView({title: t('room'), text: t('isRoom'), actions: [commandButton(enableRoom(address, calendar)), commandButton(disableRoom(address))]},
    factsView([[t('timeZone'), calendar.timeZone ?? common('none')]]))
  : cardView({title: t('room'), text: t('isNotRoom'), actions: commandButton(enableRoom(address, calendar))}, ''));

const consoleUrlView = () => html`<p>${t('consoleAt')} ${isHttps ? copyView(`${location.origin}/admin`) : t('consolePath', '/admin')}</p>`;

/** @returns {Command} */
const changeName = (/** @type {Api.AccountSummary} */ {address, name}) => ({
  title: t('changeName'),
  button: t('changeName'),
  confirm: common('save'),
  text: t('nameText'),
  fields: [{name: 'name', label: common('name'), value: name, isOptional: true}],
  line: (values) => `staffetta account name ${word(address)} ${word(values.name)}`,
  run: (values) => ask(`PUT /v1/accounts/${part(address)}/name`, values),
});

/** @returns {Command} */
const enableRoom = (/** @type {string} */ address, /** @type {Api.RoomResponse} */ {room, timeZone}) => {
  const label = t(room ? 'changeTimeZone' : 'enableRoom');
  const zones = new Set([timeZone ?? Intl.DateTimeFormat().resolvedOptions().timeZone, ...Intl.supportedValuesOf('timeZone')]);
  return {
    title: label,
    button: label,
    text: t('isRoom'),
    fields: [{name: 'zone', label: t('timeZone'), hint: t('timeZoneHint'), options: [...zones].map((zone) => [zone, zone])}],
    line: ({zone}) => `staffetta account room ${word(address)} on --time-zone ${word(zone)}`,
    run: ({zone}) => ask(`PUT /v1/accounts/${part(address)}/room?time-zone=${part(zone)}`),
  };
};

/** @returns {Command} */
const disableRoom = (/** @type {string} */ address) => ({
  title: t('disableRoom'),
  button: t('disableRoom'),
  text: t('disableRoomText'),
  line: () => `staffetta account room ${word(address)} off`,
  run: () => ask(`DELETE /v1/accounts/${part(address)}/room`),
});

/** @returns {Command} */
const promote = (/** @type {string} */ address) => ({
  title: t('promote'),
  button: t('promote'),
  text: t('promoteText', address, domainOf(address)),
  body: consoleUrlView,
  line: () => `staffetta admin add ${word(address)}`,
  run: () => ask(`PUT /v1/domains/${part(domainOf(address))}/administrators/${part(address)}`),
});

/** @returns {Command} */
const demote = (/** @type {string} */ address) => ({
  title: t('demote'),
  button: t('demote'),
  text: t('demoteText', address),
  isDanger: true,
  line: () => `staffetta admin remove ${word(address)} --domain ${word(domainOf(address))}`,
  run: () => ask(`DELETE /v1/domains/${part(domainOf(address))}/administrators/${part(address)}`),
});

/** @returns {Command} */
const downloadMail = (/** @type {string} */ address) => ({
  title: t('downloadMail'),
  button: t('downloadMail'),
  text: t('downloadText'),
  body: () => (state.isBusy ? html`<p>${t('bytesReceived', bytes(state.downloadedBytes ?? 0))}</p>` : ''),
  line: () => `staffetta export ${word(address)} --format mbox`,
  run: async () => saveFile(`${address}.zip`, (await askPage(`GET /v1/accounts/${part(address)}/export.zip`, DOWNLOAD_TIMEOUT_MILLIS)).body),
});
