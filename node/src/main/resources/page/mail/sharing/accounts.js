// Keeps `state.shared` current: the accounts that others share with the user, each with its visible folders.
import {notify} from '../../parts/notice.js';
import {change, state} from '../../parts/state.js';
import {clean} from '../addresses.js';
import {edit} from '../draft.js';
import {loadTeamIdentities, teamOf} from '../identities.js';
import {Refused, askOnce, refreshSession, sharedAccounts} from '../jmap.js';
import {folderOf, nameOf, sorted} from '../mailboxes.js';
import {folderLink, go, here} from '../place.js';
import {t} from '../texts.js';

/** @typedef {import('../jmap.js').SharedAccount & {folders: import('../mailboxes.js').Mailbox[]}} SharedFolders */

/** The accounts that push has named since the last load; null: any may have changed. @type {Set<string> | null} */
let outdated = null;

/** Loads run one after the other, so that an older answer never replaces a newer one. */
let loading = Promise.resolve();

let isLoaded = false;

/** Notes which accounts an event is about. Only a StateChange (RFC 8620 7.1) names them. */
export function noteChange(/** @type {Event | null} */ event = null) {
  outdated = outdated && event instanceof MessageEvent ? new Set([...outdated, ...Object.keys(JSON.parse(event.data).changed)]) : null;
}

/** Loads what has changed. A user without shared accounts causes no request. */
export function loadShared() {
  loading = loading.then(load).catch(() => noteChange());
  return loading;
}

async function load() {
  const wanted = outdated;
  outdated = new Set();
  const isNewSession = await refreshSession();
  /** @type {SharedFolders[]} */
  const before = state.shared;
  const loaded = await Promise.all(sharedAccounts().map(async (account) => {
    const known = before.find((each) => each.id === account.id)?.folders;
    return {...account, folders: known && wanted && !isNewSession && !wanted.has(account.id) ? known : await foldersOf(account.id, known)};
  }));
  change({shared: loaded.filter((each) => each.folders.length)});
  if (isLoaded) {
    announce(before, state.shared);
  }
  isLoaded = true;
  leaveMissingPlace();
  releaseDraft();
  if (isNewSession || !wanted) {
    await loadTeamIdentities();
  }
}

/** An account that is only unavailable keeps the folders that are known. Waiting for its index would delay the user's own mail. */
async function foldersOf(/** @type {string} */ accountId, /** @type {SharedFolders['folders']} */ known = []) {
  const [answer] = await askOnce([['Mailbox/get', {accountId, ids: null}]]);
  if (answer instanceof Refused) {
    if (answer.type === 'accountNotFound') {
      return [];
    }
    outdated?.add(accountId);
    return known;
  }
  return sorted(answer.list, accountId);
}

/** Says what is new or gone. In a team mailbox, a folder that comes or goes is no change of access. */
function announce(/** @type {SharedFolders[]} */ before, /** @type {SharedFolders[]} */ now) {
  const news = [
    ...now.filter(({id}) => !before.some((each) => each.id === id)).map(({name}) => t('sharedWithYou', clean(name))),
    ...before.flatMap((old) => {
      const current = now.find((each) => each.id === old.id);
      const lost = old.folders.find(({id}) => !current?.folders.some((each) => each.id === id) && (!current?.isTeam || (here().accountId === old.id && here().folder === id)));
      return lost ? [current ? t('folderGone', nameOf(lost), clean(old.name)) : t('accessEnded', clean(old.name))] : [];
    }),
  ];
  if (news.length) {
    notify(news.join(' '));
  }
}

/** Goes to the user's own inbox if the open folder is no longer shared. */
function leaveMissingPlace() {
  const {accountId, folder} = here();
  const inbox = folderOf('inbox');
  const isThere = state.shared.some((/** @type {SharedFolders} */ each) => each.id === accountId && (!folder || each.folders.some(({id}) => id === folder)));
  if (inbox && accountId !== inbox.accountId && !isThere) {
    change({sheet: null, thread: null, listTrouble: ''});
    go(folderLink(inbox.id), false);
  }
}

/** An open draft outlives the right to send as its team. */
function releaseDraft() {
  const team = state.letter && teamOf(state.letter);
  if (team && !sharedAccounts().some((each) => each.id === team && each.maySendAs)) {
    edit({identity: undefined, from: undefined});
    change({letterTrouble: t('sendAsEnded')});
  }
}
