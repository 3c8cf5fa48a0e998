import {begin} from '../parts/dialog.js';
import {notify} from '../parts/notice.js';
import {change, state} from '../parts/state.js';
import {runJob, store, whileBusy} from './bulk.js';
import {currentDraftId} from './draft-server.js';
import {copyJob, expungeJob, moveAcrossJob, moveJob, sourcesOf} from './filing.js';
import {canMatchIn} from './filter.js';
import {account, batchSize} from './jmap.js';
import {folderFor, folderOf, nameOf} from './mailboxes.js';
import {loadRows} from './mails.js';
import {go, here, threadLink} from './place.js';
import {isOffline, reasonOf} from './reach.js';
import {isLimitedTo, scopeHere} from './scope.js';
import {pruneSelection, selectedRows} from './selection.js';
import {mayFileAs, mayHere, mayOn} from './sharing/rights.js';
import {t} from './texts.js';

/** @typedef {import('./mails.js').Row} Row */
/** @typedef {import('./mails.js').Mail} Mail */
/** @typedef {import('./mailboxes.js').Mailbox} Mailbox */

/** The folder of a role in the account that is open. */
export const folderHere = (/** @type {string} */ role) => folderOf(role, here().accountId);

/** The conversations of these ids that the list knows. */
export const rowsOf = (/** @type {Iterable<string>} */ ids) => {
  const wanted = new Set(ids);
  return state.list.rows.filter((/** @type {Row | undefined} */ row) => row && wanted.has(row.id));
};

/**
 * What a key acts on: the selection, else the open conversation, else the row at the cursor. A narrow screen hides the list
 * while a conversation is open.
 * @returns {Promise<Row[]>}
 */
export const meant = async () =>
  state.chosen.size && (state.isWide || !state.thread) ? selectedRows() : state.thread ? openRows() : rowsOf([state.cursor]);

/** The conversation that is open, if any. Until it has loaded, its row stands for it. @returns {Row[]} */
export function openRows() {
  const {thread} = state;
  /** @type {Mail[]} */
  const mails = thread?.mails.filter((/** @type {Mail} */ mail) => thread.meant.has(mail.id)) ?? [];
  return mails.length ? [{id: thread.id, scope: thread.scope, mail: mails[mails.length - 1], mails}] : rowsOf([thread?.id]);
}

const mailsOf = (/** @type {Row[]} */ rows) => rows.flatMap((row) => row.mails);

/** A draft that is being written gets a new id with each save. */
const idsOf = (/** @type {Row[]} */ rows) => mailsOf(rows).map(({id}) => currentDraftId(id));

/** Empties the open folder, after asking. Mail that arrives after the question stays. */
export async function empty(/** @type {Mailbox} */ folder) {
  const rows = await whileBusy(loadRows(Infinity)).catch(failed);
  if (rows?.length) {
    confirmExpunge(rows, t('emptyFolder', nameOf(folder)), t('emptyFolderText', mailsOf(rows).length), t('empty'));
  }
}

/** @type {(rows: Row[], title: string, text: string, button: string) => void} */
const confirmExpunge = (rows, title, text, button) => begin({
  title,
  text,
  button,
  isDanger: true,
  run: async () => {
    hide(rows);
    runJob(expungeJob(rows[0].scope, idsOf(rows)));
  },
});

/** Says that it could not be done, and shows what is. */
function failed(/** @type {Error} */ refusal) {
  notify(t('notDone', reasonOf(refusal)));
  dispatchEvent(new Event('changed'));
}

/**
 * Deselects conversations whose messages are being taken away. Those that leave the list are taken off it at once, and the next
 * one takes their place.
 * @param {Row[]} rows
 * @param {string[]} target the folder that they go to, if it is in this account
 */
function hide(rows, target = []) {
  const [{scope}] = rows;
  const {accountId, filter} = scopeHere();
  const foldersAfter = (/** @type {Mail} */ mail) => [...Object.keys(mail.mailboxIds).filter((id) => !sourcesOf(mail, scope).includes(id)), ...target];
  const leaving = new Set(accountId === scope.accountId ? mailsOf(rows).filter((mail) => !canMatchIn(filter, foldersAfter(mail))) : []);
  const taken = new Set(rows.map((row) => row.id));
  const gone = new Set([...rowsOf(taken), ...openRows()].filter((row) => row.mails.every((/** @type {Mail} */ mail) => leaving.has(mail))).map((row) => row.id));
  const before = state.list.rows;
  const open = here().thread;
  const at = before.findIndex((/** @type {Row | undefined} */ row) => row?.id === (open || state.cursor));
  const stays = (/** @type {Row | undefined} */ row) => row && !gone.has(row.id);
  const next = at < 0 ? undefined : before.slice(at).find(stays);
  if (gone.has(open)) {
    go(threadLink(state.isWide && next ? next.id : ''), false);
  }
  const cursor = gone.has(state.cursor) ? (next ?? before.findLast(stays))?.id ?? '' : state.cursor;
  // Places that nobody has seen yet stay.
  const left = Array.from(before).filter((row) => !row || stays(row));
  change({list: {...state.list, total: state.list.total - before.length + left.length, rows: left}, cursor, chosen: new Map([...state.chosen].filter(([id]) => !taken.has(id)))});
}

/**
 * Moves conversations to a folder of any account.
 * @param {Row[]} rows
 * @param {Mailbox} to
 * @param {object} options
 * @param {((count: number) => string)=} options.text what the notice says
 * @param {(() => Promise<string>)=} options.remark a sentence that follows it
 * @param {(() => Promise<unknown>)=} options.undoAlso what else Undo does
 */
export async function moveInto(rows, to, {text = (count) => t('moved', count, nameOf(to)), remark, undoAlso} = {}) {
  if (!rows.length) {
    return;
  }
  const [{scope}] = rows;
  const isAcross = to.accountId !== scope.accountId;
  const job = isAcross ? moveAcrossJob(scope, idsOf(rows), to) : moveJob(scope, idsOf(rows), to, text);
  const mayUndo = mayHere('mayAddItems') && to.myRights.mayRemoveItems;
  hide(rows, isAcross ? [] : [to.id]);
  await runJob({
    ...job,
    report: async (count) => [...await job.report(count), count ? await remark?.().catch(() => '') ?? '' : ''],
    undo: mayUndo ? {...job.undo, finish: () => Promise.all([job.undo.finish?.(), undoAlso?.()])} : undefined,
  });
}

/** Copies conversations to a folder of any account. */
export const copyInto = (/** @type {Row[]} */ rows, /** @type {Mailbox} */ to) =>
  (isOffline() ? notify(t('needsConnection')) : rows.length && runJob(copyJob(rows[0].scope, idsOf(rows), to)));

async function toRole(/** @type {string} */ role, /** @type {Row[]} */ rows, /** @type {Parameters<typeof moveInto>[2]} */ options = {}) {
  if (rows.length && mayFileAs(role)) {
    await folderFor(role, rows[0].scope.accountId).then((folder) => moveInto(rows, folder, options), failed);
  }
}

export const archive = (/** @type {Row[]} */ rows) => toRole('archive', rows, {text: (count) => t('archived', count)});

/** To Junk, or out of it again: the server learns from either. */
export const junk = (/** @type {Row[]} */ rows) => (isLimitedTo('junk', rows[0]?.scope)
  ? toRole('inbox', rows, {remark: async () => (await import('./settings/sender-lists.js')).blockNotice(mailsOf(rows))})
  : toRole('junk', rows));

/** To the trash; from there, or where the trash is not shared, for good, which is asked before. */
export function remove(/** @type {Row[]} */ rows) {
  if (!isLimitedTo('trash', rows[0]?.scope) && mayFileAs('trash')) {
    toRole('trash', rows, {text: (count) => t('deleted', count)});
  } else if (rows.length && mayHere('mayRemoveItems')) {
    confirmExpunge(rows, t('deleteForGood', mailsOf(rows).length), t(rows[0].scope.accountId === account() ? 'deleteForGoodText' : 'deleteSharedText'), t('delete'));
  }
}

/** Sets or takes a keyword; the screen has it at once. Only more than one request gets a notice, which replaces that of the last action. */
export async function mark(/** @type {Mail[]} */ mails, /** @type {string} */ keyword, /** @type {boolean} */ isOn) {
  const others = mails.filter((mail) => Boolean(mail.keywords[keyword]) !== isOn && mayOn(mail, keyword === '$seen' ? 'maySetSeen' : 'maySetKeywords'));
  if (!others.length) {
    return;
  }
  for (const mail of others) {
    isOn ? (mail.keywords[keyword] = true) : delete mail.keywords[keyword];
  }
  pruneSelection();
  const [{accountId}] = others;
  const changes = (/** @type {Mail[]} */ some) => some.map((mail) => /** @type {[Mail, object]} */ ([mail, {[`keywords/${keyword}`]: isOn || null}]));
  if (isOffline() && accountId === account()) {
    await state.offlineMail.keepKeywords(changes(others)).catch(failed);
  } else if (others.length > batchSize()) {
    await runJob({accountId, ids: () => others.map(({id}) => id), step: (batch, tally) => store(changes(batch), tally), report: (count) => [t('marked', count)]});
  } else {
    await store(changes(others)).catch(failed);
  }
}

/** Everything of these conversations, or the newest of each for a star. */
export const toggleSeen = (/** @type {Row[]} */ rows) => mark(mailsOf(rows), '$seen', mailsOf(rows).some((mail) => !mail.keywords.$seen));
export const toggleStar = (/** @type {Row[]} */ rows) => {
  const isStarred = rows.every((row) => row.mails.some((mail) => mail.keywords.$flagged));
  return mark(rows.flatMap((row) => (isStarred ? row.mails : [row.mail])), '$flagged', !isStarred);
};
