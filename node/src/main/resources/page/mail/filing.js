// The jobs that move, copy and destroy messages. Each takes only the copies that a scope means, and can undo just that.
import {store} from './bulk.js';
import {copiesOf} from './filter.js';
import {account} from './jmap.js';
import {folderOf, foldersIn, labelOf} from './mailboxes.js';
import {copyEmails, moveEmails} from './sharing/transfer.js';
import {reschedule, scheduleOf, unschedule} from './submissions.js';
import {t} from './texts.js';

/**
 * @typedef {import('./bulk.js').Job} Job
 * @typedef {import('./mails.js').Mail} Mail
 * @typedef {import('./mailboxes.js').Mailbox} Mailbox
 * @typedef {import('./scope.js').Scope} Scope
 * @typedef {import('./submissions.js').Submission} Submission
 * @typedef {{mail: Mail, folders: string[]}} Taken a message as it was, and the folders that it leaves
 */

/** The folders that a message leaves when it is moved or deleted. */
export const sourcesOf = (/** @type {Mail} */ mail, /** @type {Scope} */ {accountId, filter}) => copiesOf(mail, filter)
  .filter((id) => accountId === account() || foldersIn(accountId).some((each) => each.id === id && each.myRights.mayRemoveItems));

const leavesAll = (/** @type {Taken} */ {mail, folders}) => folders.length === Object.keys(mail.mailboxIds).length;

const patch = (/** @type {string[]} */ added, /** @type {string[]} */ removed) =>
  Object.fromEntries([...removed.map((id) => [`mailboxIds/${id}`, null]), ...added.map((id) => [`mailboxIds/${id}`, true])]);

const folderSet = (/** @type {string[]} */ ids) => Object.fromEntries(ids.map((id) => [id, true]));

/** What one job has taken away, for its Undo. */
class Removal {
  /** By message id. @type {Map<string, Taken>} */
  taken = new Map();
  /** What may have been cancelled, by message id. @type {Map<string, Submission>} */
  schedules = new Map();
  /** Of messages that have come back from another account. @type {Map<string, string>} */
  newIds = new Map();
  cancelled = 0;
  notRescheduled = 0;

  /**
   * @param {Scope} scope
   * @param {boolean} isDiscarding a scheduled message must then not be sent
   * @param {string=} target the folder that the messages go to
   */
  constructor(scope, isDiscarding, target) {
    this.scope = scope;
    this.isDiscarding = isDiscarding;
    this.target = target;
  }

  /** Notes them before the server is asked, since its answer may be lost. */
  async take(/** @type {Mail[]} */ mails) {
    /** @type {Taken[]} */
    const batch = mails.map((mail) => ({mail, folders: sourcesOf(mail, this.scope).filter((id) => id !== this.target)})).filter(({folders}) => folders.length);
    for (const each of batch) {
      this.taken.set(each.mail.id, each);
      const schedule = this.isDiscarding ? scheduleOf(each.mail) : undefined;
      if (schedule) {
        await this.cancel(each, schedule);
      }
    }
    return batch;
  }

  /** Makes it a draft, unless a copy stays in Sent. */
  async cancel(/** @type {Taken} */ each, /** @type {Submission} */ schedule) {
    const sent = folderOf('sent')?.id;
    if (!each.mail.mailboxIds[sent] || each.folders.includes(sent)) {
      this.schedules.set(each.mail.id, schedule);
      if (await unschedule(schedule)) {
        const asDraft = (/** @type {string[]} */ ids) => [...new Set([...ids.filter((id) => id !== sent), folderOf('drafts').id])];
        Object.assign(each, {mail: {...each.mail, mailboxIds: folderSet(asDraft(Object.keys(each.mail.mailboxIds)))}, folders: asDraft(each.folders)});
        this.cancelled++;
      }
    }
  }

  restoreSchedules = async () => {
    for (const [id, schedule] of this.schedules) {
      this.notRescheduled += await reschedule(schedule, this.newIds.get(id) ?? id) ? 0 : 1;
      this.schedules.delete(id);
    }
  };

  report = (/** @type {string} */ text) => [text, this.cancelled ? t('unscheduled') : ''];
  reportUndo = (/** @type {number} */ count) => [t('undone', count), this.notRescheduled ? t('notRescheduled') : ''];
}

/**
 * Moves messages within their account.
 * @param {Scope} scope
 * @param {string[]} ids
 * @param {Mailbox} to
 * @param {(count: number) => string} text
 * @returns {Job & {undo: Job}}
 */
export function moveJob(scope, ids, to, text) {
  const {accountId} = scope;
  const removal = new Removal(scope, to.role === 'trash', to.id);
  /** @type {Job['step']} */
  const putBack = async (mails, tally) => {
    const batch = mails.map((now) => ({now, before: /** @type {Taken} */ (removal.taken.get(now.id))}));
    // What has not arrived, or has been moved on since, stays where it is.
    const arrived = batch.filter(({now, before}) => now.mailboxIds[to.id] && before.folders.some((id) => !now.mailboxIds[id]));
    await store(arrived.map(({now, before}) => [now, patch(before.folders, before.mail.mailboxIds[to.id] ? [] : [to.id])]), tally);
  };
  return {
    accountId,
    ids: () => ids,
    step: async (mails, tally) => store((await removal.take(mails)).map(({mail, folders}) => [mail, patch([to.id], folders)]), tally),
    report: (count) => removal.report(text(count)),
    undo: {accountId, ids: () => [...removal.taken.keys()], step: putBack, finish: removal.restoreSchedules, report: removal.reportUndo},
  };
}

/** Moves messages to another account. Each original is deleted only once its copy is stored. @returns {Job & {undo: Job}} */
export function moveAcrossJob(/** @type {Scope} */ scope, /** @type {string[]} */ ids, /** @type {Mailbox} */ to) {
  const {accountId} = scope;
  const removal = new Removal(scope, true);
  /** By the ids of the copies. @type {Map<string, Taken>} */
  const originals = new Map();
  const originalOf = (/** @type {string} */ id) => /** @type {Taken} */ (originals.get(id));
  /** @type {Job['step']} */
  const step = async (mails, tally) => {
    const batch = await removal.take(mails);
    const copies = (/** @type {Taken[]} */ some) => some.map(({mail}) => ({id: mail.id, mailboxIds: {[to.id]: true}}));
    const note = (/** @type {Map<string, string>} */ made) => made.forEach((id, original) => originals.set(id, /** @type {Taken} */ (removal.taken.get(original))));
    await moveEmails(accountId, to.accountId, copies(batch.filter(leavesAll)), async (made) => {
      note(made);
      tally(made.size);
    });
    await copyEmails(accountId, to.accountId, copies(batch.filter((each) => !leavesAll(each))), (made) => {
      note(made);
      return store([...made.values()].map(originalOf).map(({mail, folders}) => [mail, patch([], folders)]), tally);
    });
  };
  /** @type {Job['step']} */
  const putBack = (mails, tally) => moveEmails(to.accountId, accountId, mails.map(({id}) => ({id, mailboxIds: folderSet(originalOf(id).folders)})), async (made) => {
    tally(made.size);
    made.forEach((id, copy) => removal.newIds.set(originalOf(copy).mail.id, id));
  });
  return {
    accountId,
    ids: () => ids,
    step,
    report: (count) => removal.report(t('moved', count, labelOf(to))),
    undo: {accountId: to.accountId, ids: () => [...originals.keys()], step: putBack, finish: removal.restoreSchedules, report: removal.reportUndo},
  };
}

/** Copies messages to a folder of any account. @returns {Job} */
export const copyJob = (/** @type {Scope} */ {accountId}, /** @type {string[]} */ ids, /** @type {Mailbox} */ to) => ({
  accountId,
  ids: () => ids,
  step: (mails, tally) => (to.accountId === accountId
    ? store(mails.filter((mail) => !mail.mailboxIds[to.id]).map((mail) => [mail, patch([to.id], [])]), tally)
    : copyEmails(accountId, to.accountId, mails.map(({id}) => ({id, mailboxIds: {[to.id]: true}})), async (made) => tally(made.size))),
  report: (count) => [t('copiedTo', count, labelOf(to))],
});

/** Deletes messages permanently. @returns {Job} */
export function expungeJob(/** @type {Scope} */ scope, /** @type {string[]} */ ids) {
  const removal = new Removal(scope, true);
  return {
    accountId: scope.accountId,
    ids: () => ids,
    step: async (mails, tally) => store((await removal.take(mails)).map((each) => [each.mail, leavesAll(each) ? null : patch([], each.folders)]), tally),
    report: (count) => removal.report(t('deleted', count)),
  };
}
