// Changes any number of messages: one job after the other, in batches, with progress, and with the server's result at the end.
import {notify, reportFailure} from '../parts/notice.js';
import {change, state} from '../parts/state.js';
import {Refused, batchSize, batches, call} from './jmap.js';
import {reasonOf} from './reach.js';
import {t} from './texts.js';

/**
 * @typedef {import('./mails.js').Mail} Mail
 * @typedef {import('../parts/notice.js').Notice} Notice
 * @typedef {(count: number) => void} Tally adds to the number of messages that the server has changed
 *
 * @typedef {object} Job
 * @property {string} accountId
 * @property {() => string[]} ids asked when the job's turn has come
 * @property {(mails: Mail[], tally: Tally) => Promise<unknown>} step changes a batch, which has just been read from the server
 * @property {(() => Promise<unknown>)=} finish after the last batch
 * @property {(count: number) => string[] | Promise<string[]>} report a sentence with the count, and any others
 * @property {Job=} undo takes back the part that was done
 */

let queue = Promise.resolve();

/**
 * Shows that webmail is working, and has the browser ask before the page is left meanwhile.
 * @template T
 * @param {Promise<T>} work
 * @param {() => Notice} notice the busy notice, which the work may replace
 */
async function guarded(work, notice) {
  change({jobs: state.jobs + 1});
  try {
    return await work;
  } finally {
    change({jobs: state.jobs - 1, notice: state.notice === notice() ? null : state.notice});
  }
}

/** For what an action has to load before it begins. @type {<T>(work: Promise<T>) => Promise<T>} */
export function whileBusy(work) {
  const notice = notify(t('working'), undefined, undefined, 'busy');
  return guarded(work, () => notice);
}

/** Never fails: a notice says what happened. Undo is offered from the start, and stops the job. */
export function runJob(/** @type {Job} */ job, isUndo = false) {
  let [isStopped, hasBegun] = [false, false];
  const earlier = state.notice;
  const {undo} = job;
  const way = undo && {
    action: t('undo'),
    run: () => {
      isStopped = true;
      runJob(undo, true);
    },
  };
  let notice = notify(t('working'), way?.action, way?.run, 'busy');
  const run = async () => {
    const ids = job.ids();
    let [done, finished] = [0, 0];
    const report = async () => (await job.report(done)).slice(done || isUndo ? 0 : 1);
    try {
      for (const batch of batches(ids)) {
        if (isStopped) {
          return;
        }
        if (finished && state.notice === notice) {
          notice = notify(t('progress', finished, ids.length), way?.action, way?.run, 'busy');
        }
        const mails = await currentMails(job.accountId, batch);
        hasBegun = true;
        await job.step(mails, (count) => (done += count));
        finished += batch.length;
      }
      await job.finish?.();
    } catch (failure) {
      // After a lost answer or a server error, the batch may have been changed all the same.
      const isCertain = !hasBegun || (failure instanceof Refused && !/^(?:5|server)/.test(failure.type));
      const text = sentences([...await report(), t('stopped', ids.length - done, reasonOf(/** @type {Error} */ (failure))), isCertain ? '' : t('perhapsDone')]);
      isStopped || reportFailure({text, ...(isUndo || !hasBegun ? {action: t('retry'), run: () => runJob(job, isUndo)} : way)});
      return;
    }
    const text = sentences([...await report(), done < ids.length && !isUndo ? t('skipped', ids.length - done) : '']);
    const isLong = ids.length > batchSize();
    // A later action's notice stays, with its Undo.
    if (!isStopped && state.isIn && (!state.notice || state.notice === notice)) {
      // An action that changes nothing, such as a key that is pressed twice, does not cost the Undo of the one before.
      const kept = !done && !isUndo && earlier?.run && earlier.kind !== 'busy' ? earlier : undefined;
      const offer = done ? way : kept;
      notify(sentences([kept?.text, text]), offer?.action, offer?.run, isLong ? 'lasting' : undefined);
    }
  };
  queue = guarded(queue.then(run), () => notice).catch((failure) => void notify(t('notDone', reasonOf(failure)))).then(() => void dispatchEvent(new Event('changed')));
  return queue;
}

function sentences(/** @type {string[]} */ parts) {
  const all = parts.filter(Boolean);
  return all.length > 1 ? all.map((each) => each.replace(/\.?$/, '.')).join(' ') : all[0] ?? '';
}

/** @returns {Promise<Mail[]>} those that still exist */
async function currentMails(/** @type {string} */ accountId, /** @type {string[]} */ ids) {
  const [{list}] = await call(['Email/get', {accountId, ids, properties: ['mailboxIds', 'keywords', 'receivedAt']}]);
  return list.map((/** @type {Mail} */ mail) => ({...mail, accountId}));
}

/**
 * Updates and destroys a batch of messages. Fails if the server refuses one, unless that is gone anyway.
 * @param {[Mail, object | null][]} changes the patch of each; null destroys it
 * @param {Tally=} tally
 */
export async function store(changes, tally) {
  if (!changes.length) {
    return;
  }
  const [{updated, destroyed, notUpdated, notDestroyed}] = await call(['Email/set', {
    accountId: changes[0][0].accountId,
    update: Object.fromEntries(changes.filter(([, patch]) => patch).map(([{id}, patch]) => [id, patch])),
    destroy: changes.filter(([, patch]) => !patch).map(([{id}]) => id),
  }]);
  tally?.(Object.keys(updated ?? {}).length + (destroyed?.length ?? 0));
  const refusal = Object.values({...notUpdated, ...notDestroyed}).find(({type}) => type !== 'notFound');
  if (refusal) {
    throw new Refused(refusal.type, refusal.description);
  }
}
