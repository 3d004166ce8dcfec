// Files in the browser's IndexedDB, by key. The web app also works without it, so no function here rejects.

const DATABASE = "lockstep-unsent";
const STORE = "files";
/** Some browsers never answer. */
const OPEN_MS = 10_000;
const ERASE_MS = 2_000;

let isErased = false;

/** @returns {Promise<IDBDatabase>} */
const open = () =>
  new Promise((resolve, reject) => {
    const request = indexedDB.open(DATABASE);
    request.onupgradeneeded = () => request.result.createObjectStore(STORE);
    request.onerror = reject;
    request.onsuccess = () => {
      request.result.onversionchange = () => request.result.close();
      resolve(request.result);
    };
    setTimeout(reject, OPEN_MS);
  });

/**
 * Gives the request's result after the commit, or undefined. A browser may drop an idle connection, so none is kept.
 * @param {IDBTransactionMode} mode @param {(store: IDBObjectStore) => IDBRequest} ask
 */
async function transact(mode, ask) {
  if (isErased) return;
  try {
    const db = await open();
    const txn = db.transaction(STORE, mode);
    const request = ask(txn.objectStore(STORE));
    db.close();
    await new Promise((oncomplete, onabort) => Object.assign(txn, { oncomplete, onabort }));
    return request.result;
  } catch {
    // The storage is full or disabled.
  }
}

/** Tells whether the browser has the file now. @param {string} key @param {File} file */
export const writeBytes = async (key, file) => await transact("readwrite", (store) => store.put(file, key)) === key;

/** @param {string} key @returns {Promise<File | undefined>} */
export const readBytes = (key) => transact("readonly", (store) => store.get(key));

/** @param {string} key */
export const removeBytes = (key) => transact("readwrite", (store) => store.delete(key));

/** Removes all files, and ends all writing. If another tab holds the removal up, the browser finishes it later. */
export async function eraseBytes() {
  isErased = true;
  await new Promise((done) => {
    Object.assign(indexedDB.deleteDatabase(DATABASE), { onsuccess: done, onerror: done });
    setTimeout(done, ERASE_MS);
  }).catch(() => {});
}
