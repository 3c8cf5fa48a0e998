import {brandView, loadBrand, restoreBrand} from '../parts/brand.js';
import {dialogView} from '../parts/dialog.js';
import {html} from '../parts/html.js';
import {icon} from '../parts/icons.js';
import {noticeView, notify} from '../parts/notice.js';
import {change, show, state} from '../parts/state.js';
import {decoded} from '../parts/text.js';
import {loadAccountStatus} from './account-status.js';
import {resumeUploads} from './attach.js';
import {abandonDrafts, checkOpenDraft, saveAll} from './autosave.js';
import {checkCalendars} from './calendar-watch.js';
import {PENDING_LOGOUT} from './device-data.js';
import {doorView} from './door.js';
import {statusView, warnBeforeLeaving, whereKept} from './draft-status.js';
import {focusOn, goOn, write, writeTo} from './draft.js';
import {moveToNode, takeCarriedDrafts} from './failover.js';
import {followFocus} from './focus.js';
import {foldersView} from './folders.js';
import {loadIdentities} from './identities.js';
import {LOGIN_LOCK, account, connect, isSupport, listen, userName} from './jmap.js';
import {pressed} from './keys.js';
import {listView, rowsPerScreen, seen} from './list.js';
import {completeLogout, forgetLogout} from './logout.js';
import {folderOf, loadFolders} from './mailboxes.js';
import {UNKNOWN, ensure, isBehind, openList, openThread, refreshList} from './mails.js';
import {folderLink, go, here, hideSearchWords, threadLink} from './place.js';
import {checkConnection, isOffline, markUnreachable, reasonOf} from './reach.js';
import {prepare} from './sanitize.js';
import {enterSection, openSection, sectionView} from './sections.js';
import {refreshSelection} from './selection.js';
import {loadShared, noteChange} from './sharing/accounts.js';
import {loadSnoozes} from './snooze.js';
import {NOTIFICATIONS_CHOICE, TRUSTED_SENDERS, claimStorage, eraseLoginData, isStorageOf, wantsOfflineMail} from './storage.js';
import {loadScheduled} from './submissions.js';
import {isSupportLink, restart, supportBannerView, supportLinkView} from './support.js';
import {loadTexts, t} from './texts.js';

/** All that the page knows, before it knows anything. */
change({
  isIn: null, isBusy: false, wantsCode: false, doorTrouble: '', question: null, notice: null, isAlone: false,
  folders: [], shared: [], teamIdentities: [], list: null, first: 0, chosen: new Map(), cursor: '', thread: null, listTrouble: '', isMenuOpen: false, isHelpOpen: false, isWide: false,
  letter: null, letterTrouble: '', identities: [], scheduled: [], writtenTo: '', offered: 0,
  sheet: null, picturesIn: new Set(), picturesOf: new Set(), hasNotices: false, jobs: 0,
});

const WORDS = () => ({cancel: t('cancel'), copy: t('copy'), copied: t('copied'), show: t('showPassword')});

function view(/** @type {any} */ all) {
  if (isSupportLink()) {
    return supportLinkView();
  }
  if (all.isIn === null) {
    return state.isAlone ? unreachableView() : state.waitingForIndex ? statusView() : '';
  }
  const {thread, isSettings, section} = here();
  const room = !all.isIn
    ? doorView(all)
    : html`<div class="house ${thread ? 'reads' : ''} ${isSettings ? 'sets' : ''}">
        ${foldersView(all)}
        ${section ? sectionView() : isSettings ? settings?.settingsView(all) : html`${listView({...all, list: all.list ?? UNKNOWN})}${all.thread?.trouble && !(reader && all.isAlone) ? troubleView(all.thread.trouble) : (all.thread && reader?.conversationView(all)) || noConversationView()}`}
        ${composer?.composeView(all)}
      </div>
      <button class="first float" aria-label=${t('write')} ?hidden=${Boolean(all.letter || thread || isSettings || section || isSupport())} @click=${() => write()}>${icon('write')}</button>`;
  return html`${supportBannerView()}${all.forwardingViews?.bannerView()}${statusView()}${all.isIn ? all.remindersView?.() : ''}<div class="stage">${room}</div>${all.isHelpOpen ? helpView() : ''}${all.isIn ? all.sheet?.() : ''}${dialogView(WORDS())}${noticeView(all.notice)}${all.jobs ? html`<i hidden data-unsaved></i>` : ''}`;
}

const noConversationView = () => html`<main class="conversation none"><p class="soft">${t('chooseOne')}<br><span class="small">${t('keysHint')}</span></p></main>`;

const troubleView = (/** @type {string} */ text) => html`<main class="conversation" tabindex="0"><p class="wrong pad" role="alert">${text}</p>
  <p class="line pad"><button @click=${() => go(threadLink(''))}>${t('back')}</button><button @click=${() => showThread(true)}>${t('retry')}</button></p></main>`;

const unreachableView = () => html`<div class="stage"><main class="door"><form>
  <h1 class="mark">${brandView()}</h1><p role="status">${t('alone')} ${t('reconnecting')}</p>
  <p class="soft">${localStorage.getItem(PENDING_LOGOUT) ? t('logoutPending') : t('offlineHint')}</p></form></main></div>`;

const helpView = () => html`<dialog class="help" aria-labelledby="help" @close=${() => change({isHelpOpen: false})}><form method="dialog">
  <h2 id="help">${t('help')}</h2><dl>${/** @type {any} */ (t('keys')).map((/** @type {[string, string]} */ [key, text]) => html`<dt><kbd>${key}</kbd></dt><dd>${text}</dd>`)}</dl>
  <div class="ends"><button class="first">OK</button></div></form></dialog>`;

/** @type {typeof import('./settings.js') | undefined} */
let settings;

/** @type {typeof import('./app/main.js') | undefined} */
let app;

/** @type {typeof import('./compose.js') | undefined} */
let composer;

/** The compose form is loaded right after the first list. A draft may have been opened by then. */
async function loadComposer() {
  composer ??= await import('./compose.js');
  change();
  state.letter && focusOn(state.letter.to ? '.editor' : '[name=to]');
}

/** @type {typeof import('./conversation.js') | undefined} */
let reader;

/** Loaded right after the first list too, unless a conversation is open from the start. */
async function loadReader() {
  reader ??= await import('./conversation.js');
  change();
}

/** Loaded at the first click or key, so that logging out needs no connection. */
const importSettings = async () => (settings ??= await import('./settings.js'));

async function openSettings() {
  const {loadSettings} = await importSettings();
  change();
  await loadSettings();
}

/** The address at which the browser hands over a mailto: link. */
const MAILTO = '#/mailto/';

/** Any site can open such a link, so the draft is not saved until the user edits it. */
function takeMailtoLink() {
  if (location.hash.startsWith(MAILTO)) {
    const link = decoded(location.hash.slice(MAILTO.length));
    history.replaceState(null, '', '#');
    /^mailto:/i.test(link) && URL.canParse(link) && writeTo(link, {isPrefilled: true});
  }
}

/** Shows where the address says that the reader is. */
async function arrive() {
  if (!state.isIn || isSupportLink()) {
    change();
    return;
  }
  takeMailtoLink();
  hideSearchWords();
  const {folder, sought, isSettings, section} = here();
  change({isMenuOpen: false});
  if (isSettings || section) {
    change({thread: null});
    await (section ? enterSection() : openSettings());
  } else if (!folder && !sought) {
    go(folderLink(folderOf('inbox')?.id ?? state.folders[0].id), false);
    // At once: the event that tells of the new place would come after all that is asked for meanwhile.
    await arrive();
  } else {
    change();
    // The first list comes on top of the page's own files, so it has only the rows that show.
    await Promise.all([openList(state.list ? undefined : rowsPerScreen()), showThread()]);
    if (state.thread?.mails.length) {
      await reader?.sawThread();
    }
    if (state.hasWoken) {
      loadSnoozes().catch(() => {});
    }
  }
}

async function showThread(isRetry = false) {
  const {thread} = here();
  try {
    await Promise.all([thread && loadReader(), openThread(isRetry)]);
    await reader?.scrollToUnread();
  } catch (failure) {
    // Once its messages are listed, each says for itself that it is missing.
    if (state.thread?.id === thread && !(reader && state.thread.mails.length)) {
      change({thread: {...state.thread, trouble: reasonOf(/** @type {Error} */ (failure))}});
    }
  }
}

/** Whose data this page has loaded. */
let user = '';

/** Starts afresh if somebody else is logged in now: nothing that the page holds is theirs. Returns whether it does. */
function reloadForAnotherUser() {
  const isAnother = Boolean(user) && user !== userName();
  if (isAnother) {
    startAfresh();
  }
  return isAnother;
}

function startAfresh() {
  abandonDrafts();
  change({isIn: null});
  history.replaceState(null, '', '#');
  location.reload();
}

/** While the page was in the back/forward cache, its user may have logged out in another tab. */
function checkLoginOnReturn(/** @type {PageTransitionEvent} */ event) {
  if (event.persisted && user && !isStorageOf(user)) {
    event.stopImmediatePropagation();
    startAfresh();
  }
}

let isDoubted = false;

/** The login has ended, wherever that was done: what is being written waits for the next one. */
async function shutOut() {
  // A request may have met a login that has just been replaced.
  if (state.isIn && !isDoubted) {
    isDoubted = true;
    const wasSupport = isSupport();
    const isIn = await navigator.locks.request(LOGIN_LOCK, () => connect()).catch(() => true);
    isDoubted = false;
    if (isIn) {
      reloadForAnotherUser() || app?.changed(false);
      return;
    }
    eraseLoginData();
    if (wasSupport) {
      restart();
    }
    change({isIn: false, folders: [], list: null, thread: null, notice: null, question: null, wantsCode: false, isPhoneLost: false, doorTrouble: `${t('logInAgain')} ${whereKept()}`});
  }
}

/** @typedef {{session?: object, inbox?: string}} Begun what the login has said already: who it is for, and which folder is the first */

let isConnecting = false;

/** Whether somebody is logged in; undefined while the server cannot say. */
async function findLogin(/** @type {object | undefined} */ session) {
  if (session) {
    // The new login has replaced the cookie that a logout was to end.
    forgetLogout();
    return connect(session);
  }
  isConnecting = true;
  try {
    // The erasure may have failed, or been interrupted.
    localStorage.getItem(PENDING_LOGOUT) && eraseLoginData();
    await completeLogout();
    const fromServer = connect();
    const stored = wantsOfflineMail() ? import('./app/offline-mail.js').then(({loadOfflineMail}) => loadOfflineMail()).catch(() => {}) : undefined;
    // A database that hangs must not hide a server that answers.
    await Promise.race([stored, fromServer.catch(() => stored)]);
    return await (state.offlineMail?.connect(fromServer) ?? fromServer);
  } catch {
    markUnreachable();
    return undefined;
  } finally {
    isConnecting = false;
  }
}

/** The server is back: what has waited for it goes on. */
function reconnected() {
  if (state.isIn) {
    saveAll();
    resumeUploads();
    changed();
  } else if (state.isIn === null && !isConnecting && !isSupportLink()) {
    enter();
  }
}

/** A page whose release no node has any more cannot load its remaining files. */
function offerReload(/** @type {PromiseRejectionEvent} */ {reason}) {
  if (reason instanceof TypeError && /import/i.test(reason.message) && !state.isAlone) {
    notify(t('newVersion'), t('reload'), () => location.reload());
  }
}

/** Somebody is logged in: everything begins, and what the list does not need begins after it. */
async function enter(/** @type {Begun} */ {session, inbox} = {}) {
  const start = performance.now();
  const isIn = await findLogin(session);
  if (isIn === undefined) {
    return;
  }
  if (!isIn) {
    eraseLoginData();
    change({isIn: false});
    loadBrand();
    return;
  }
  if (reloadForAnotherUser()) {
    return;
  }
  user = userName();
  // In a support session, the drafts and choices in this browser are the administrator's own, and wait for their next login.
  isSupport() ? eraseLoginData() : claimStorage(user);
  change({picturesOf: new Set(JSON.parse(localStorage.getItem(TRUSTED_SENDERS) ?? '[]')), hasNotices: localStorage.getItem(NOTIFICATIONS_CHOICE) === 'yes'});
  takeMailtoLink();
  const {folder, sought, isSettings, section} = here();
  noteChange();
  // The user's own first list does not wait for other accounts.
  const folders = here().accountId === account() ? loadFolders() : loadFolders().then(loadShared);
  if (!folder && !sought && !isSettings && !section) {
    inbox ? go(folderLink(inbox), false) : await folders;
  }
  if (sought || here().thread) {
    // The search may name folders, and a conversation leaves some out.
    await folders;
  }
  change({isIn: true});
  await Promise.all([folders, arrive()]).finally(() => {
    // Browsers' own tools show it among the timings.
    performance.measure('first list', {start});
    loadComposer();
    loadReader();
  });
  if (here().folder && here().accountId === account() && !state.folders.some((/** @type {any} */ each) => each.id === here().folder)) {
    // Somebody else was here before, or the folder is no more.
    go(folderLink(folderOf('inbox').id), false);
  }
  if (!isSupport()) {
    goOn();
    import('./app/main.js').then((module) => (app = module).start());
  }
  resumeUploads();
  listen(changed, async () => {
    checkCalendars();
    const isOld = await isBehind().catch(() => true);
    noteChange();
    isOld || here().accountId !== account() ? changed() : loadShared();
  });
  loadShared();
  loadBrand(user);
  change({calendarVersion: ''});
  checkCalendars();
  loadAccountStatus();
  loadSnoozes().catch(() => {});
  loadIdentities().catch(() => {});
  loadScheduled().catch(() => {});
  for (const type of ['pointerdown', 'keydown']) {
    addEventListener(type, () => Promise.all([prepare(), importSettings()]), {once: true});
  }
}

let isRefreshing = false;
let isOutdated = false;

/** Something is new, here or elsewhere: what is seen is loaded again, once however much it was. */
async function changed(/** @type {Event | null} */ event = null) {
  noteChange(event);
  // The login page has dialogs too.
  if (state.isIn === false) {
    return;
  }
  if (!event || (event instanceof MessageEvent && event.data.includes('"CalendarEvent"'))) {
    checkCalendars();
  }
  app?.changed(event instanceof MessageEvent);
  await refresh();
}

async function refresh() {
  if (isRefreshing) {
    isOutdated = true;
    return;
  }
  isRefreshing = true;
  const {first, last} = state.list ? seen() : {first: 0, last: 0};
  try {
    const shown = [loadFolders(), refreshList(first, last), openThread(true)];
    if (isOffline()) {
      await Promise.all(shown);
      return;
    }
    await Promise.all([...shown, openSection()?.refresh(), loadShared(), loadScheduled().catch(() => {})]);
    checkOpenDraft();
    state.list && refreshSelection().catch(() => {});
    loadSnoozes().catch(() => {});
    loadAccountStatus();
  } finally {
    isRefreshing = false;
    if (isOutdated) {
      isOutdated = false;
      refresh();
    }
  }
}

/** Another tab has logged out. Offline, the page could not be loaded again. */
function leaveWithOtherTab() {
  if (state.isAlone) {
    abandonDrafts();
    change({isIn: null, offlineMail: null, list: null, thread: null});
  } else if (state.isIn) {
    startAfresh();
  }
}

const wide = matchMedia('not (max-width: 46rem)');
const measure = () => change({isWide: wide.matches});

takeCarriedDrafts();
restoreBrand();
await loadTexts();
measure();
document.querySelector('.stalled')?.remove();
show((all) => {
  const unread = folderOf('inbox')?.unreadEmails;
  document.title = `${unread ? `(${unread}) ` : ''}${t(here().section || 'inbox')}${all.brand?.name ? ` – ${all.brand.name}` : ''}`;
  followFocus();
  return view(all);
});
wide.addEventListener('change', measure);
addEventListener('entered', (event) => enter(/** @type {CustomEvent} */ (event).detail));
addEventListener('hashchange', arrive);
addEventListener('resize', () => document.querySelector('.rows') && state.list && ensure(seen));
addEventListener('changed', changed);
addEventListener('leaving', (event) => moveToNode(/** @type {CustomEvent} */ (event).detail));
addEventListener('shut-out', shutOut);
addEventListener('pageshow', checkLoginOnReturn);
// What is typed for a form that is still loading must not run shortcuts.
addEventListener('keydown', (event) => (composer || !state.letter) && pressed(event));
addEventListener('online', () => {
  saveAll();
  resumeUploads();
});
addEventListener('offline', () => checkConnection());
addEventListener('reachable', reconnected);
addEventListener('storage', ({key, newValue}) => key === PENDING_LOGOUT && newValue && leaveWithOtherTab());
addEventListener('unhandledrejection', offerReload);
addEventListener('beforeunload', warnBeforeLeaving);
if (!isSupportLink()) {
  await enter();
}
