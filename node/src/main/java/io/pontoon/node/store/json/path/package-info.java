/**
 * JSONPath in Redis's dialect, and its legacy paths. A path streams its matches from a {@code
 * JsonNode}, and charges all its work to a budget. Start with {@code JsonPath}.
 */
package io.pontoon.node.store.json.path;
