// Derives the type of a response from the method and the path of its request. This file has only types.

/** @import { Routes } from "./types.js" */

/**
 * @template Node, Segment
 * @typedef {Segment extends keyof Node ? Node[Segment] : Node extends { "*": infer Any } ? Any : undefined} Child
 */
/**
 * @template Node, Path
 * @typedef {Path extends `${infer Head}/${infer Rest}` ? Walk<Child<Node, Head>, Rest> : Child<Node, Path>} Walk
 */
/**
 * The methods of a path, or undefined if the API lacks it.
 * @template Path
 * @typedef {Path extends `${infer Bare}?${string}` ? Route<Bare> : Walk<{ "": Routes }, Path>} Route
 */
/**
 * @template {string} Method
 * @template Path
 * @typedef {Route<Path> extends infer Found ? Found extends Record<Method, infer Body> ? Body : never : never} ResponseOf
 */
/**
 * A path that the API has for this method. Any other path fails the type check.
 * @template {string} Method
 * @template Path
 * @typedef {Route<Path> extends Record<Method, unknown> ? Path : "no such route"} KnownPath
 */
