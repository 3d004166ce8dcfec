// Sends a file to the gateway. All tries have one idempotency key, so a retry resumes the upload.

import { ApiError, askOverHttp, bodyOf, get, link, machine, TIMEOUT_MS, userHeaders } from "../../api/client.js";
import { newKey, sendWithRetries, staysQueued } from "../../api/retry.js";
import { showNumber, t } from "../../lib/language.js";
import { thumbnailPath } from "./describe.js";
/** @import { ApiResponse } from "../../api/client.js" */
/** @import { Attached } from "./describe.js" */

/** @typedef {{ signal: AbortSignal, onProgress: (share: number) => void }} Watch */

/**
 * One try. The status is 0 without a response. It ends after `timeoutMs` without progress, or when the web app changes the
 * machine. `fetch` would report no progress.
 * @param {string} path @param {File} file @param {string} key @param {Watch & { timeoutMs: number }} watch
 * @returns {Promise<ApiResponse>}
 */
function send(path, file, key, { signal, onProgress, timeoutMs }) {
  const request = new XMLHttpRequest();
  const origin = machine.peek();
  let movedAt = Date.now();
  const hasLeft = () => ![origin, ""].includes(machine.peek());
  const timer = setInterval(() => (hasLeft() || Date.now() - movedAt > timeoutMs) && request.abort(), 500);
  request.open("POST", origin + path);
  request.withCredentials = true;
  const headers = { ...userHeaders(), "Idempotency-Key": key, "Content-Type": file.type || "application/octet-stream" };
  for (const [name, value] of Object.entries(headers)) request.setRequestHeader(name, value);
  request.upload.onprogress = ({ loaded, total }) => {
    movedAt = Date.now();
    onProgress(loaded / total);
  };
  signal.addEventListener("abort", () => request.abort());
  request.send(file);
  return new Promise((resolve) => {
    request.onloadend = () => {
      clearInterval(timer);
      resolve({ status: request.status, body: bodyOf(request.status, request.responseText) });
    };
  });
}

/** A browser may lose the refusal of a long body, so the web app asks first. @param {File} file @param {AbortSignal} signal */
async function checkSize(file, signal) {
  const limits = await get("/v1/limits", { signal }).catch(() => null);
  if (!limits || file.size <= limits.file_bytes_max) return;
  const mib = Math.floor(limits.file_bytes_max / 2 ** 20 * 1_000) / 1_000;
  const size = showNumber(mib, { useGrouping: false });
  throw new Error(t("A file has at most {size} MiB. Compress it, or post a link.", { size }));
}

export class UnreadableFile extends Error {}

/** Without this check, a file that was moved or changed would look like a lost connection. @param {File} file */
const checkReadable = (file) =>
  file.slice(0, 1).arrayBuffer().catch(() => {
    throw new UnreadableFile(t("This file cannot be read. Attach it again."));
  });

/**
 * Tries until the file is stored, refused or aborted. The message of an error is a sentence for the user.
 * @param {string} channel @param {File} file @param {Watch & { key: string }} watch
 * @returns {Promise<Attached>}
 */
export async function upload(channel, file, watch) {
  const path = `/v1/channels/${encodeURIComponent(channel)}/files?name=${encodeURIComponent(file.name)}`;
  await checkSize(file, watch.signal);
  const response = await sendWithRetries(async (key, attempt) => {
    await checkReadable(file);
    watch.signal.throwIfAborted();
    // A proxy may take the whole file before it passes it on, so each try waits longer.
    const response = await send(path, file, key, { ...watch, timeoutMs: 3 * TIMEOUT_MS * attempt });
    if (response.status === 401) link.onUnauthorized();
    return response;
  }, { key: watch.key, shouldRetry: staysQueued });

  if (response.status !== 201) throw new ApiError(response);
  return response.body.file;
}

/** After a failure, readers get the whole image instead. @param {string} id @param {Blob} blob */
export const uploadThumbnail = (id, blob) =>
  askOverHttp("PUT", thumbnailPath(id), { key: newKey(), body: blob }).catch(() => null);
