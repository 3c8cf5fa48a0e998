/** Single sign-on, for webmail and the admin console. */

/** @returns {Promise<boolean>} whether any domain has a provider */
export const isSsoOffered = () => fetch('/login/sso').then((response) => response.json()).then(({isOffered}) => isOffered, () => false);

/**
 * Leaves the page for the provider of an address's domain.
 * @param {string} address
 * @param {boolean} isForConsole
 * @returns {Promise<'leaving' | 'none' | 'unavailable'>} none: the domain has no provider
 */
export async function startSso(address, isForConsole) {
  const body = JSON.stringify({address, console: isForConsole});
  const response = await fetch('/login/sso', {method: 'POST', headers: {'Content-Type': 'application/json'}, body}).catch(() => null);
  if (!response?.ok) {
    return response?.status === 404 ? 'none' : 'unavailable';
  }
  location.assign((await response.json()).url);
  return 'leaving';
}

/**
 * The address in the login form of a button; empty, with the browser's own hint, if it is not valid.
 * @param {Event} event
 */
export function enteredAddress(event) {
  const field = /** @type {HTMLInputElement} */ (/** @type {HTMLElement} */ (event.target).closest('form')?.elements.namedItem('address'));
  return field.reportValidity() ? field.value.trim() : '';
}
