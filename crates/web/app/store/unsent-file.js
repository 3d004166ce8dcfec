// A file as a draft or an entry of the outbox records it. `views/files/transfers.js` uploads it.

/**
 * It has an `id` since the time `at`, or the `reason` why it is not stored. `formerId` is that of an expired upload.
 * With `isKept`, its bytes outlast the tab.
 * @typedef {{ key: string, name: string, size: number, at: number, id?: string, formerId?: string, isImage?: boolean,
 *   isKept?: boolean, reason?: string }} UnsentFile
 */

// The cluster removes a file that no message has after 24 hours.
const AGE_MAX_MS = 23 * 3_600_000;

/** @param {UnsentFile} file */
export const needsUpload = ({ id, reason }) => !id && !reason;

/** Whether closing the tab would lose it. @param {UnsentFile} file */
export const isOnlyInMemory = ({ id, isKept }) => !id && !isKept;

/** @param {UnsentFile} file */
export const isExpired = ({ id, at }) => Boolean(id) && Date.now() - at >= AGE_MAX_MS;

/** An expired file needs its upload again. @param {UnsentFile} file @returns {UnsentFile} */
export const renewed = (file) => (isExpired(file) ? { ...file, id: undefined, formerId: file.id } : file);

/** Null if the list lacks the file. @param {UnsentFile[]} files @param {string} key @param {Partial<UnsentFile>} fields */
export const withChange = (files, key, fields) =>
  files.some((file) => file.key === key)
    ? files.map((file) => (file.key === key ? { ...file, ...fields } : file))
    : null;

/** The text of a message that has only files. @param {UnsentFile[]} files */
export const namesOf = (files) => files.map(({ name }) => name).join(", ");
