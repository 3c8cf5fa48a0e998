// What webmail stores in the browser about a user. The next person at this browser must get none of it. Language and undo
// time are settings of the browser, and stay.
import {change} from '../parts/state.js';
import {eraseDeviceData} from './device-data.js';
import {removeDrafts} from './draft-store.js';

const OWNER = 'staffetta-owner';
export const CALENDAR_STATE = 'staffetta-calendar';
export const FORWARDING_SEEN = 'staffetta-forwarding';
export const NOTIFICATIONS_CHOICE = 'staffetta-notices';
export const OFFLINE_CHOICE = 'staffetta-offline';
export const SEARCHES = 'staffetta-searches';
/** Whose remote images are shown. */
export const TRUSTED_SENDERS = 'staffetta-pictures';
const PREFERENCES = [CALENDAR_STATE, FORWARDING_SEEN, TRUSTED_SENDERS, NOTIFICATIONS_CHOICE, OFFLINE_CHOICE, SEARCHES];

/** The choice holds its user's address, since release 0.3.0 changes the owner without removing it. */
export const wantsOfflineMail = () => localStorage.getItem(OFFLINE_CHOICE) === (localStorage.getItem(OWNER) ?? false);

/** Erases the offline copy and ends notifications. The choices stay, for the same user's next login. */
export function eraseLoginData() {
  change({offlineMail: null, isPushOn: false});
  return eraseDeviceData(navigator.serviceWorker?.getRegistration());
}

/** Where release 6960ab24 kept the signature, without saying whose it was. */
export const OLD_SIGNATURE = 'staffetta-signature';

/**
 * Removes what was stored for anybody but this user, who has just logged in.
 * @param {string} user
 */
export function claimStorage(user) {
  const owner = localStorage.getItem(OWNER);
  if (owner !== user || (localStorage.getItem(OFFLINE_CHOICE) || user) !== user) {
    [...PREFERENCES, ...(owner ? [OLD_SIGNATURE] : [])].forEach((key) => localStorage.removeItem(key));
    localStorage.setItem(OWNER, user);
    eraseLoginData();
  }
  // A draft names its own owner, since it may have come from another node.
  removeDrafts((letter) => (letter.owner ?? user) !== user);
}

/** False once the user has logged out, or another has logged in, in any tab. */
export const isStorageOf = (/** @type {string} */ user) => localStorage.getItem(OWNER) === user;

/** Removes all of it, at logout. */
export function clearStorage() {
  [OWNER, OLD_SIGNATURE, ...PREFERENCES].forEach((key) => localStorage.removeItem(key));
  removeDrafts(() => true);
  return eraseLoginData();
}
