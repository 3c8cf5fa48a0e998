import {change, state} from '../parts/state.js';
import {Unreachable, checkConnection, reach} from './reach.js';

/** What the server refused, in its own words (RFC 8620 3.6). */
export class Refused extends Error {
  /**
   * @param {string} type
   * @param {string=} description
   * @param {string[]=} recipients those at fault (RFC 8621 7.5)
   */
  constructor(type, description, recipients = []) {
    super(description || type);
    this.type = type;
    this.recipients = recipients;
  }
}

const CORE = 'urn:ietf:params:jmap:core';
export const MAIL = 'urn:ietf:params:jmap:mail';
export const SUBMISSION = 'urn:ietf:params:jmap:submission';
export const SIEVE = 'urn:ietf:params:jmap:sieve';
export const VACATION = 'urn:ietf:params:jmap:vacationresponse';
export const SENDER_LISTS = 'urn:staffetta:jmap:senderlists';
export const SNOOZE = 'urn:staffetta:jmap:snooze';
export const CONTACTS = 'urn:ietf:params:jmap:contacts';
export const CONTACT_QUERIES = 'urn:staffetta:jmap:contacts';
const QUOTA = 'urn:ietf:params:jmap:quota';
const PRINCIPALS = 'urn:ietf:params:jmap:principals';
const USED = [CORE, MAIL, SUBMISSION, SIEVE, VACATION, SENDER_LISTS, SNOOZE, CONTACTS, CONTACT_QUERIES, QUOTA, PRINCIPALS, 'urn:ietf:params:jmap:mail:share'];

/** @type {any} the session object (RFC 8620 2) */
let session = null;

/** When a login ends, its session object stays for the work that is still under way. */
let isLoggedIn = false;

/** Whose mail it is. */
export const account = () => (isLoggedIn ? session.primaryAccounts[MAIL] : '');
export const userName = () => (isLoggedIn ? session.username : '');
export const capability = (/** @type {string} */ name, accountId = account()) => session.accounts[accountId]?.accountCapabilities[name];

export const serverCapability = (/** @type {string} */ name) => session.capabilities[name];

/** @returns {{id: string, name: string}[]} */
export const accountsWith = (/** @type {string} */ uri) => Object.entries(session.accounts).filter(([id]) => capability(uri, id)).map(([id, {name}]) => ({id, name}));

/** Whether this is a support session: no other login finds its own account read-only. */
export const isSupport = () => Boolean(session?.accounts[account()]?.isReadOnly);

/** @typedef {{id: string, name: string, isTeam: boolean, maySendAs: boolean}} SharedAccount */

/** The accounts that others share with the user, by name. Only who has all of one sees its quota. @returns {SharedAccount[]} */
export const sharedAccounts = () => Object.entries(session.accounts)
  .filter(([id]) => id !== account() && capability(MAIL, id))
  .map(([id, {name, accountCapabilities}]) => ({id, name, isTeam: QUOTA in accountCapabilities, maySendAs: SUBMISSION in accountCapabilities}))
  .sort((a, b) => a.name.localeCompare(b.name));

/** The session state that the last response had (RFC 8620 3.4), and whether the accounts are older than that. */
const heard = {state: '', isNewer: false};

/** Loads the accounts again if a response has said that they changed; returns whether it did. */
export async function refreshSession() {
  if (!heard.isNewer) {
    return false;
  }
  const wanted = heard.state;
  const response = await reach('/.well-known/jmap');
  const now = response.ok ? await response.json() : null;
  if (now?.primaryAccounts[MAIL] !== account()) {
    return false;
  }
  // The session also leaves out accounts during their outage.
  for (const {id} of sharedAccounts().filter((each) => !now.accounts[each.id])) {
    const [answer] = await askOnce([['Mailbox/get', {accountId: id, ids: []}]]);
    if (answer.type !== 'accountNotFound') {
      now.accounts[id] = session.accounts[id];
    }
  }
  session = {...session, accounts: now.accounts, state: now.state};
  heard.isNewer = heard.state !== wanted;
  return true;
}

/** Finds out what there is for whoever is logged in; false: nobody is. @param {any=} told the same, where the login has said it */
export async function connect(told) {
  if (told) {
    session = told;
    isLoggedIn = true;
    return true;
  }
  const response = await reach('/.well-known/jmap');
  if (!response.ok && response.status !== 401) {
    throw new Unreachable(`${response.status}`);
  }
  session = response.ok ? await response.json() : session;
  isLoggedIn = response.ok;
  return isLoggedIn;
}

/** A Web Lock, held while a request replaces the login cookie. Until that ends, no tab can tell whether the user is logged in. */
export const LOGIN_LOCK = 'staffetta-login';

/** How many requests are on their way, and who waits until the server takes one more (RFC 8620 2, maxConcurrentRequests). */
let running = 0;
/** @type {((taken?: any) => void)[]} */
const waiting = [];

/** How long to wait when other pages of the same account have taken all places. */
const CROWDED = 250;

/** Posts a request in its turn. @returns {Promise<{response: Response, answer: any}>} */
async function post(/** @type {string} */ body) {
  if (running < session.capabilities[CORE].maxConcurrentRequests) {
    running++;
  } else {
    await new Promise((resolve) => waiting.push(resolve));
  }
  try {
    for (;;) {
      const response = await reach(path(session.apiUrl), {method: 'POST', headers: {'Content-Type': 'application/json'}, body});
      const answer = await response.json().catch(() => ({}));
      if (response.ok || answer.limit !== 'maxConcurrentRequests') {
        return {response, answer};
      }
      await new Promise((resolve) => setTimeout(resolve, CROWDED));
    }
  } finally {
    const next = waiting.shift();
    next ? next() : running--;
  }
}

/**
 * Calls methods, all in one request, on the user's account unless a call has an accountId. Reads are repeated until the index is ready.
 * @param {[string, object][]} calls names and arguments
 * @returns {Promise<any[]>} what each answered, or a Refused in its place
 */
export async function ask(...calls) {
  const onlyReads = calls.every(([name]) => /\/(get|query|changes|queryChanges|parse)$/.test(name));
  let results = await askOnce(calls);
  if (!onlyReads || !results.some(isWaitingForIndex)) {
    return results;
  }
  change({waitingForIndex: (state.waitingForIndex ?? 0) + 1});
  try {
    while (results.some(isWaitingForIndex)) {
      await new Promise((resolve) => setTimeout(resolve, INDEX_RETRY_MS));
      results = await askOnce(calls);
    }
    return results;
  } finally {
    change({waitingForIndex: state.waitingForIndex - 1});
  }
}

const INDEX_RETRY_MS = 3000;

/** Whether a call failed because the account's index is being built (docs/reference/jmap.md). One that does not fit into memory needs an operator. */
const isWaitingForIndex = (/** @type {any} */ result) => result instanceof Refused && result.type === 'serverUnavailable' && /being (indexed|rebuilt)/.test(result.message);

/** As `ask`, but does not wait for the index. @returns {Promise<any[]>} */
export async function askOnce(/** @type {[string, object][]} */ calls) {
  if (!isLoggedIn) {
    throw new Refused('401');
  }
  const {response, answer} = await post(JSON.stringify({
    using: USED.filter((each) => each in session.capabilities),
    methodCalls: calls.map(([name, args], index) => [name, {accountId: account(), ...args}, String(index)]),
  }));
  if (!response.ok) {
    throw new Refused(response.status === 401 ? '401' : answer.type ?? String(response.status), answer.detail);
  }
  if (answer.sessionState !== heard.state) {
    heard.state = answer.sessionState;
    if (heard.state !== session.state) {
      heard.isNewer = true;
      dispatchEvent(new Event('changed'));
    }
  }
  /** @type {any[]} */
  const results = calls.map(() => new Refused('serverFail'));
  for (const [name, args, id] of answer.methodResponses.toReversed()) {
    results[Number(id)] = name === 'error' ? new Refused(args.type, args.description) : args;
  }
  return results;
}

/** The same for who needs all of it: the first refusal fails it. */
export const call = (/** @type {[string, object][]} */ ...calls) => ask(...calls).then(allOf);

/** As `ask`, for what is only shown: offline, the copy on this device answers. Nothing may be decided by that. @returns {Promise<any[]>} */
export const browse = (/** @type {[string, object][]} */ ...calls) => state.offlineMail?.ask(calls) ?? ask(...calls);

/** The results of calls, unless one of them is a refusal. */
export function allOf(/** @type {any[]} */ results) {
  const refusal = results.find((each) => each instanceof Refused);
  if (refusal) {
    throw refusal;
  }
  return results;
}

/** Changes things of one kind; fails when any of it was refused (RFC 8620 5.3). */
export async function set(/** @type {string} */ kind, /** @type {object} */ changes, /** @type {[string, object][]} */ ...more) {
  const [done, ...others] = await call([`${kind}/set`, changes], ...more);
  const refusal = Object.values({...done.notCreated, ...done.notUpdated, ...done.notDestroyed})[0];
  if (refusal) {
    throw new Refused(refusal.type, refusal.description, refusal.invalidRecipients);
  }
  return [done, ...others];
}

/**
 * Splits objects into batches that one /get or /set call may name (RFC 8620 2).
 * @template T
 * @param {T[]} all
 */
export function batches(all) {
  const size = batchSize();
  return Array.from({length: Math.ceil(all.length / size)}, (_, index) => all.slice(index * size, (index + 1) * size));
}

export const batchSize = () => Math.min(500, session.capabilities[CORE].maxObjectsInGet, session.capabilities[CORE].maxObjectsInSet);

/** An argument that is taken from an earlier call's answer (RFC 8620 3.7). */
export const from = (/** @type {number} */ call, /** @type {string} */ name, /** @type {string} */ pointer) => ({resultOf: String(call), name, path: pointer});

/** The node that is asked is the one that the page is from, whatever name the session has for it. */
function path(/** @type {string} */ url) {
  const {pathname, search} = new URL(url.replaceAll('{', '%7B').replaceAll('}', '%7D'), location.origin);
  return (pathname + search).replaceAll('%7B', '{').replaceAll('%7D', '}');
}

const filled = (/** @type {string} */ template, /** @type {Record<string, string>} */ values) =>
  path(template).replace(/\{(\w+)\}/g, (_, name) => encodeURIComponent(values[name] ?? ''));

/** Where the bytes of something are (RFC 8620 6.2). */
export const downloadPath = (/** @type {{blobId: string, type: string, name?: string | null, accountId?: string}} */ blob) =>
  filled(session.downloadUrl, {accountId: blob.accountId ?? account(), blobId: blob.blobId, type: blob.type, name: blob.name || 'attachment'});

/** Where a one-click unsubscribe is requested (docs/reference/jmap.md). */
export const unsubscribePath = (/** @type {{accountId: string, id: string}} */ mail) => `/jmap/unsubscribe/${encodeURIComponent(mail.accountId)}/${encodeURIComponent(mail.id)}`;

/** Where all of the account's mail is downloaded. */
export const exportPath = () => `/jmap/export/${encodeURIComponent(account())}`;

/** Brings a file to the server (RFC 8620 6.1), and tells how far it is: from 0 to 1. */
export async function upload(/** @type {Blob} */ file, /** @type {(part: number) => void} */ progress) {
  while (uploads.size >= (session?.capabilities[CORE].maxConcurrentUpload ?? 1)) {
    await Promise.race(uploads);
  }
  const done = postFile(file, progress);
  /** @type {Promise<unknown>} */
  const ended = done.catch(() => {}).then(() => uploads.delete(ended));
  uploads.add(ended);
  return done;
}

/** The uploads that are running; the server refuses more than it allows at a time. @type {Set<Promise<unknown>>} */
const uploads = new Set();

/** @returns {Promise<{blobId: string, type: string, size: number}>} */
function postFile(/** @type {Blob} */ file, /** @type {(part: number) => void} */ progress) {
  if (!isLoggedIn) {
    return Promise.reject(new Refused('401'));
  }
  return new Promise((resolve, reject) => {
    const request = new XMLHttpRequest();
    request.open('POST', filled(session.uploadUrl, {accountId: account()}));
    request.setRequestHeader('Content-Type', file.type || 'application/octet-stream');
    request.responseType = 'json';
    request.upload.onprogress = (event) => progress(event.loaded / event.total);
    request.onerror = () => reject(new Unreachable('upload'));
    request.onload = () => {
      const {status, response} = request;
      status < 300 ? resolve(response) : reject(new Refused(status === 401 ? '401' : response?.type ?? String(status), response?.detail));
    };
    request.send(file);
  });
}

/** How long to wait before listening again where a browser does not by itself. */
const PAUSE = 15000;

/** @type {EventSource | null} one at a time, however often somebody logs in */
let source = null;

/**
 * Hears at once what changes (RFC 8620 7.3); and looks after each silence, in which something may have.
 * @param {(event?: Event) => void} changed
 * @param {() => void} look a server says nothing of what came before it began to listen itself: by the first ping it has
 */
export function listen(changed, look) {
  let isAgain = false;
  source?.close();
  const types = `Mailbox,Email,Thread,EmailSubmission,AddressBook,ContactCard,CalendarEvent${PRINCIPALS in session.capabilities ? ',ShareNotification' : ''}`;
  const mine = new EventSource(filled(session.eventSourceUrl, {types, closeafter: 'no', ping: '30'}));
  source = mine;
  mine.addEventListener('state', changed);
  mine.addEventListener('open', () => {
    isAgain ? changed() : look();
    isAgain = true;
  });
  mine.addEventListener('ping', look, {once: true});
  const listenAgain = () => {
    changed();
    listen(changed, look);
  };
  mine.addEventListener('error', () => {
    checkConnection();
    // The server closes the stream when the login ends.
    fetch('/.well-known/jmap').then(({status}) => status === 401 && dispatchEvent(new Event('shut-out')), () => {});
    if (mine.readyState === EventSource.CLOSED) {
      setTimeout(() => source === mine && isLoggedIn && listenAgain(), PAUSE);
    }
  });
  // A page in the back/forward cache would keep its connection, and HTTP/1.1 has only six per host.
  window.onpagehide = () => mine.close();
  window.onpageshow = ({persisted}) => persisted && isLoggedIn && listenAgain();
}
