// A silent video of a stream. Its element stays when the stream changes, and so does a full screen.

import { h } from "../../lib/dom.js";
import { useEffect, useMemo, useRef } from "../../lib/hooks.js";
import { t } from "../../lib/language.js";

/** @param {{ stream?: MediaStream, label: string, isMirror?: boolean }} props */
export function Video({ stream, label, isMirror }) {
  const element = useRef(/** @type {HTMLVideoElement | null} */ (null));
  useEffect(() => {
    if (!stream) return;
    const video = /** @type {HTMLVideoElement} */ (element.current);
    Object.assign(video, { muted: true, srcObject: stream });
    video.play().catch(() => {}); // Another stream has interrupted it.
    return () => video.srcObject = null;
  }, [stream]);
  return h("video", { ref: element, class: isMirror ? "mirror" : null, playsinline: true, "aria-label": label });
}

/** The user's own camera. @param {{ track: MediaStreamTrack }} props */
export function Mirror({ track }) {
  const stream = useMemo(() => new MediaStream([track]), [track]);
  return h(Video, { stream, label: t("Camera"), isMirror: true });
}
