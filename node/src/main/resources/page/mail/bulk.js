// Changes any number of messages: one job after the other, in batches, with progress, and with the server's result at the end.
import {notify} from '../parts/notice.js';
import {change, state} from '../parts/state.js';
import {Refused, batches, call} from './jmap.js';
import {reasonOf} from './reach.js';
import {t} from './texts.js';

/**
 * @typedef {import('./mails.js').Mail} Mail
 * @typedef {(count: number) => void} Tally adds to the number of messages that the server has changed
 *
 * @typedef {object} Job
 * @property {string} accountId
 * @property {() => string[]} ids asked when the job's turn has come
 * @property {(mails: Mail[], tally: Tally) => Promise<unknown>} step changes a batch, which has just been read from the server
 * @property {(count: number) => string[] | Promise<string[]>} report the sentences that say what was done
 * @property {Job=} undo takes back the part that was done
 */

let queue = Promise.resolve();

/** Never fails: the notice says what happened. Undo is offered from the start, and stops the job. */
export function runJob(/** @type {Job} */ job, isUndo = false) {
  let isStopped = false;
  const {undo} = job;
  const takeBack = undo && (() => {
    isStopped = true;
    runJob(undo, true);
  });
  let notice = notify(t('working'), undo && t('undo'), takeBack, 'busy');
  const run = async () => {
    const ids = job.ids();
    let [done, finished] = [0, 0];
    /** @type {string[]} */
    let trouble = [];
    try {
      for (const batch of batches(ids)) {
        if (isStopped) {
          return;
        }
        if (finished && state.notice === notice) {
          notice = notify(t('progress', finished, ids.length), undo && t('undo'), takeBack, 'busy');
        }
        await job.step(await currentMails(job.accountId, batch), (count) => (done += count));
        finished += batch.length;
      }
    } catch (failure) {
      // After a lost answer or a server error, the batch may have been changed all the same.
      const isCertain = failure instanceof Refused && !/^(?:5|server)/.test(failure.type);
      trouble = [t('stopped', ids.length - done, reasonOf(/** @type {Error} */ (failure))), isCertain ? '' : t('perhapsDone')];
    }
    const skipped = trouble.length || isUndo ? 0 : ids.length - done;
    const text = sentences([...(done || !(skipped || trouble.length) ? await job.report(done) : []), skipped ? t('skipped', skipped) : '', ...trouble]);
    // A later action's notice stays, with its Undo, unless this one has failed.
    if (isStopped || !state.isIn || (!trouble.length && state.notice && state.notice !== notice)) {
      return;
    }
    const again = isUndo && trouble.length ? () => runJob(job, true) : undefined;
    const offered = again ?? (done || trouble.length ? takeBack : undefined);
    notify(text, offered && t(again ? 'retry' : 'undo'), offered, trouble.length || ids.length > batches(ids)[0]?.length ? 'lasting' : undefined);
  };
  change({jobs: state.jobs + 1});
  queue = queue.then(run).catch((failure) => void notify(t('notDone', reasonOf(failure)))).finally(() => {
    change({jobs: state.jobs - 1});
    dispatchEvent(new Event('changed'));
  });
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
