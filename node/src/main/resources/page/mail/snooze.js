// Snoozed messages wait in their folder until the server returns them to the inbox, with the keyword $new.
import {begin} from '../parts/dialog.js';
import {notify} from '../parts/notice.js';
import {change, state} from '../parts/state.js';
import {moveInto} from './actions.js';
import {copiesOf} from './filter.js';
import {SNOOZE, account, batchSize, batches, call, capability, from, isSupport, set} from './jmap.js';
import {folderOf, loadFolders} from './mailboxes.js';
import {here} from './place.js';
import {isOffline} from './reach.js';
import {longTime, t} from './texts.js';

/**
 * @typedef {import('./mails.js').Mail} Mail
 * @typedef {import('./mails.js').Row} Row
 * @typedef {import('./mailboxes.js').Mailbox} Mailbox
 */

const MORNING_HOUR = 8;
const EVENING_HOUR = 18;

/** The messages must have reached their folder by then. */
const MIN_DELAY_MS = 30_000;
const MAX_DELAY_MS = 365 * 86_400_000;

/** Mail in these folders would be out of place in the inbox, or train the spam filter on its way. */
const excludedFolders = () => ['drafts', 'sent', 'junk', 'trash'].map((role) => folderOf(role)?.id);

export const maySnooze = () => Boolean(capability(SNOOZE, here().accountId)) && !isSupport() && !isOffline() && !excludedFolders().includes(here().folder);

/** When a message returns, if it is snoozed. @returns {string | undefined} */
export const snoozeOf = (/** @type {Mail} */ mail) => (mail.accountId === account() && mail.mailboxIds[folderOf('snoozed')?.id] ? state.snoozes?.get(mail.id) : undefined);

export function askWhenToReturn(/** @type {Row[]} */ conversations) {
  const rows = conversations
    .map((row) => ({...row, mails: row.mails.filter((mail) => !copiesOf(mail, row.scope.filter).some((id) => excludedFolders().includes(id)))}))
    .filter((row) => row.mails.length);
  if (conversations.length && !rows.length) {
    notify(t('notSnoozed'));
  } else if (rows.length && maySnooze()) {
    begin({
      title: t('snooze'),
      text: t('snoozeText'),
      button: t('snooze'),
      fields: [
        {name: 'preset', label: t('when'), options: [...presets(), ['', t('otherTime')]]},
        {name: 'time', label: t('sendAt'), type: 'datetime-local', isShown: ({preset}) => !preset},
      ],
      run: ({preset, time}) => snooze(rows, new Date(preset || time)),
    });
  }
}

/** Loads the times, and notes whether the inbox has returned messages, which stay on top until they have been read. */
export async function loadSnoozes() {
  const folder = folderOf('snoozed');
  if (!folder || !capability(SNOOZE)) {
    return;
  }
  const [, times, , woken] = await call(
    ['Email/query', {filter: {inMailbox: folder.id}, limit: batchSize()}],
    ['Snooze/get', {'#ids': from(0, 'Email/query', '/ids')}],
    ['Email/query', {filter: {inMailbox: folderOf('inbox').id, hasKeyword: '$new'}, limit: batchSize()}],
    ['Email/get', {'#ids': from(2, 'Email/query', '/ids'), properties: ['threadId', 'keywords']}],
  );
  change({snoozes: new Map(times.list.map((/** @type {{id: string, until: string}} */ each) => [each.id, each.until]))});
  if (Boolean(woken.list.length) !== Boolean(state.hasWoken)) {
    change({hasWoken: !state.hasWoken});
    dispatchEvent(new Event('changed'));
  }
  /** @type {Mail[]} */
  const read = woken.list.filter((/** @type {Mail} */ mail) => mail.keywords.$seen && mail.threadId !== here().thread);
  if (read.length && !isSupport()) {
    await set('Email', {update: Object.fromEntries(read.map(({id}) => [id, {'keywords/$new': null}]))});
  }
}

/** @returns {[string, string][]} */
function presets() {
  const now = new Date();
  /** @type {(label: string, days: number, hour: number) => [string, string]} */
  const option = (label, days, hour) => {
    const time = new Date(now.getFullYear(), now.getMonth(), now.getDate() + days, hour);
    return [time.toISOString(), `${label} (${time.toLocaleString(t.locale, {weekday: 'short', hour: 'numeric', minute: '2-digit'})})`];
  };
  return [
    ...(now.getHours() < EVENING_HOUR - 1 ? [option(t('thisEvening'), 0, EVENING_HOUR)] : []),
    option(t('tomorrow'), 1, MORNING_HOUR),
    option(t('inAWeek'), 7, MORNING_HOUR),
  ];
}

/** The times are stored first, so that no failure leaves a message in the folder without one. */
async function snooze(/** @type {Row[]} */ rows, /** @type {Date} */ time) {
  const delayInMs = time.getTime() - Date.now();
  if (!(delayInMs > MIN_DELAY_MS && delayInMs < MAX_DELAY_MS)) {
    throw new Error(t('badSnoozeTime'));
  }
  const until = time.toISOString().replace(/\.\d+/, '');
  const all = rows.flatMap((row) => row.mails);
  try {
    for (const batch of batches(all)) {
      await set('Snooze', {create: Object.fromEntries(batch.map(({id}) => [id, {emailId: id, until}]))});
    }
  } catch (failure) {
    // The times would count towards the account's limit until they are due.
    for (const batch of batches(all.filter((mail) => !mail.mailboxIds[folderOf('snoozed')?.id]))) {
      await call(['Snooze/set', {destroy: batch.map(({id}) => id)}]);
    }
    throw failure;
  }
  const text = t('snoozedUntil', longTime(until));
  const folder = await snoozedFolder();
  // Those that are snoozed already have their new time.
  const moving = rows.map((row) => ({...row, mails: row.mails.filter((mail) => copiesOf(mail, row.scope.filter).some((id) => id !== folder.id))})).filter((row) => row.mails.length);
  moveInto(moving, folder, {text: () => text});
  return moving.length ? undefined : text;
}

/** Another mail client, or an import, may have left a folder of this name without the role. @returns {Promise<Mailbox>} */
async function snoozedFolder() {
  if (!folderOf('snoozed')) {
    const existing = state.folders.find((/** @type {Mailbox} */ each) => !each.parentId && !each.role && each.name === t('snoozed'));
    await set('Mailbox', existing ? {update: {[existing.id]: {role: 'snoozed'}}} : {create: {new: {name: t('snoozed'), role: 'snoozed', isSubscribed: true}}});
    await loadFolders();
  }
  return folderOf('snoozed');
}
