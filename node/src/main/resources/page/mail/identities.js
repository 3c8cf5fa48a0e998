import {change, state} from '../parts/state.js';
import {ask, call, set, userName} from './jmap.js';
import {isOwn, senderForReply, visibleRecipients} from './senders.js';

/** @typedef {import('./senders.js').Identity} Identity */
/** @typedef {import('./senders.js').Sender} Sender */

/** @type {{of: string, loaded: Promise<void>}} */
let identities = {of: '', loaded: Promise.resolve()};

/** Loads the user's identities once. No draft is saved or sent before they are known. */
export function loadIdentities(isRefresh = false) {
  if (isRefresh || identities.of !== userName()) {
    const loaded = call(['Identity/get', {ids: null}]).then(([{list}]) => change({identities: list}));
    identities = {of: userName(), loaded};
    loaded.catch(() => (identities.of = ''));
  }
  return identities.loaded;
}

/** How many recipients of a message are tried as an identity. */
const MAX_TRIED = 10;

/**
 * The sender of a reply. The server lists neither aliases in other domains nor the addresses behind a catch-all. So if no
 * recipient is a known identity, it is asked to create one for each, and refuses those that the user may not send as.
 * @param {any} mail
 * @returns {Promise<Sender>}
 */
export async function findSender(mail) {
  try {
    await loadIdentities();
    const recipients = visibleRecipients(mail);
    if (recipients.length && ![...(mail.from ?? []), ...recipients].some((each) => isOwn(each, state.identities))) {
      const emails = [...new Set(recipients.slice(0, MAX_TRIED).map(({email}) => email.toLowerCase()))];
      await ask(['Identity/set', {create: Object.fromEntries(emails.map((email, index) => [`n${index}`, {email}]))}]);
      await loadIdentities(true);
    }
  } catch {
    // Offline, the draft opens with what is known.
  }
  return senderForReply(mail, state.identities);
}

/**
 * The chosen identity, else the account's own, which is the first.
 * @param {Sender} sender
 * @returns {Identity | undefined} undefined until the identities are loaded
 */
export const identityOf = (sender) => state.identities.find((/** @type {Identity} */ each) => each.id === sender.identity) ?? state.identities[0];

/** The From address. An identity without a name has that of the account's own. */
export function fromOf(/** @type {Sender} */ sender) {
  const identity = identityOf(sender);
  return {name: identity?.name || state.identities[0]?.name || null, email: sender.from ?? identity?.email ?? userName()};
}

/** An identity without a signature has that of the account's own. @returns {string} */
export const signatureOf = (/** @type {Sender} */ sender) => identityOf(sender)?.textSignature || state.identities[0]?.textSignature || '';

/**
 * @param {string} id
 * @param {Partial<Identity>} changes
 */
export async function updateIdentity(id, changes) {
  await set('Identity', {update: {[id]: changes}});
  change({identities: state.identities.map((/** @type {Identity} */ each) => (each.id === id ? {...each, ...changes} : each))});
}
