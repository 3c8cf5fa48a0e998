// What happens to a suspended account's mail now, and what of that ends when the account is resumed.
import {domainOf} from './account-views.js';
import {ask, part} from './api.js';
import {word} from './command.js';
import {withQuery} from './paging.js';
import {t as accounts} from './texts/accounts.js';
import {t} from './texts/offboarding.js';

/**
 * @typedef {object} Handover
 * @property {string} address
 * @property {Api.SuspensionResponse} suspension
 * @property {Api.ForwardBody | undefined} forward
 * @property {Api.VacationReply} vacation
 * @property {string[]} readers who can open all its folders
 * @property {Api.HandoverOptions | null} options of its last offboarding
 */

/** @returns {Promise<Handover>} */
export async function fetchHandover(/** @type {string} */ address, /** @type {Api.SuspensionResponse} */ suspension) {
  const [[forward], vacation, {granted}, {options}] = await Promise.all([
    ask(withQuery('GET /v1/forwards', {domain: domainOf(address), prefix: address, limit: '1'})),
    ask(`GET /v1/accounts/${part(address)}/vacation`),
    ask(`GET /v1/accounts/${part(address)}/shares`),
    ask(`GET /v1/accounts/${part(address)}/offboarding`),
  ]);
  return {address, suspension, forward, vacation, options, readers: granted.filter((each) => each.allFolders && each.active).map(({grantee}) => grantee)};
}

/** For a suspension that lets the forward and the auto-reply work. */
export const handoverText = (/** @type {Handover} */ {forward, vacation, readers}) => [
  t('isSuspended'),
  forward ? t('isForwarded', forward.targets.join(', ')) : t('isNotForwarded'),
  vacation.enabled && t('repliesOn'),
  readers.length ? t('sharedWith', readers.join(', ')) : t('sharedWithNobody'),
].filter(Boolean).join(' ');

/** What could end with the suspension; `isPreset` if an offboarding has set it up. Nothing while another suspension would remain. */
function endings(/** @type {Handover} */ {address, suspension, forward, vacation, readers, options}) {
  const all = [
    forward && {
      name: 'forward',
      label: `${t('forward-ended')} ${forward.targets.join(', ')}`,
      isPreset: options && (suspension.inbound === 'forward' || forward.targets.includes(options.successor ?? '')),
      line: `staffetta account forward ${word(address)} --end`,
      run: () => ask(`DELETE /v1/forwards/${part(address)}`),
    },
    vacation.enabled && {
      name: 'reply',
      label: t('reply-ended'),
      isPreset: options && (suspension.inbound === 'forward' || vacation.text === options.replyText),
      line: `staffetta account vacation ${word(address)} --off`,
      run: () => ask(`PUT /v1/accounts/${part(address)}/vacation`, {...vacation, enabled: false}),
    },
    ...readers.map((reader) => ({
      name: `share ${reader}`,
      label: t('endShare', reader),
      isPreset: reader === options?.successor,
      line: `staffetta account unshare ${word(address)} ${word(reader)}`,
      run: () => ask(`DELETE /v1/accounts/${part(address)}/shares/${part(reader)}`),
    })),
  ];
  return suspension.suspensions?.length > 1 ? [] : all.flatMap((each) => each || []);
}

/** The suspension goes first, so that a caller who may not lift it changes nothing. */
async function resume(/** @type {string} */ address, /** @type {string} */ by, /** @type {ReturnType<typeof endings>} */ chosen) {
  await ask(withQuery(`DELETE /v1/accounts/${part(address)}/suspension`, {by}));
  for (const {run} of chosen) {
    await run();
  }
}

/**
 * @param {Handover} handover
 * @param {string} by the party whose suspension is lifted
 * @returns {import('./command.js').Command}
 */
export function resumeAccount(handover, by) {
  const {address, options} = handover;
  const offered = options ? endings(handover) : [];
  const chosen = (/** @type {Record<string, string>} */ values) => offered.filter(({name}) => values[name]);
  return {
    title: accounts('resumeTitle', address),
    button: accounts('resume'),
    text: options ? t('resumeText') : '',
    isForOperators: by === 'operator',
    fields: offered.map(({name, label, isPreset}) => ({name, label, type: 'checkbox', value: isPreset ? 'true' : ''})),
    line: (values) => [`staffetta account resume ${word(address)} --by ${by}`, ...chosen(values).map(({line}) => line)].join(' && '),
    run: (values) => resume(address, by, chosen(values)),
  };
}

/** Lifts the caller's own suspension, and on request ends what an offboarding has set up. */
export async function resumeOne(/** @type {string} */ address, /** @type {boolean} */ endsHandover) {
  const suspension = endsHandover ? await ask(`GET /v1/accounts/${part(address)}/suspension`) : null;
  return resume(address, '', suspension?.suspended ? endings(await fetchHandover(address, suspension)).filter(({isPreset}) => isPreset) : []);
}
