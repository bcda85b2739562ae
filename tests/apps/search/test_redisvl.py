"""RedisVL's indexes, queries and extensions."""

import math
import os
import unittest

from redisvl.extensions.cache.llm import SemanticCache
from redisvl.extensions.message_history import MessageHistory, SemanticMessageHistory
from redisvl.extensions.router import Route, SemanticRouter
from redisvl.index import SearchIndex
from redisvl.query import (
    AggregateHybridQuery,
    CountQuery,
    FilterQuery,
    HybridQuery,
    MultiVectorQuery,
    TextQuery,
    Vector,
    VectorQuery,
    VectorRangeQuery,
)
from redisvl.query.filter import Geo, GeoRadius, Num, Tag, Text
from redisvl.redis.utils import array_to_buffer
from redisvl.utils.vectorize import CustomVectorizer

URL = os.environ["REDIS_URL"]


def embedding(position):
    return [math.cos(position / 20), math.sin(position / 20), 0.0, 0.0]


def embed(text, **_):
    """The number at the end of a text is its position on a circle."""
    last = text.split()[-1]
    return embedding(float(last) if last[0].isdigit() else 0)


def numbers(results):
    return [int(each["number"]) for each in results]


class HashIndex(unittest.TestCase):
    storage = "hash"

    def setUp(self):
        vector = {"dims": 4, "distance_metric": "cosine"}
        fields = [
            {"name": "number", "type": "numeric", "attrs": {"sortable": True}},
            {"name": "color", "type": "tag", "attrs": {"index_missing": True}},
            {"name": "text", "type": "text"},
            {"name": "place", "type": "geo"},
            {"name": "graph", "type": "vector", "attrs": {**vector, "algorithm": "hnsw"}},
            {"name": "svs", "type": "vector", "attrs": {**vector, "algorithm": "svs-vamana", "compression": "LVQ8"}},
            {"name": "flat", "type": "vector", "attrs": {**vector, "algorithm": "flat", "datatype": "float64"}},
        ]
        name = "items-" + self.storage
        schema = {"index": {"name": name, "prefix": name, "storage_type": self.storage}, "fields": fields}
        self.index = SearchIndex.from_dict(schema, redis_url=URL)
        self.index.create(overwrite=True, drop=True)
        self.addCleanup(self.index.delete)
        self.index.load([self.item(i) for i in range(60)], id_field="number")

    def item(self, i):
        def stored(dtype):
            return array_to_buffer(embedding(i), dtype) if self.storage == "hash" else embedding(i)

        return {
            "number": i,
            "text": "a medical doctor who treats lungs" if i == 23 else f"an engineer building bridge {i}",
            "place": f"{i},50",
            "graph": stored("float32"),
            "svs": stored("float32"),
            "flat": stored("float64"),
            **({} if i == 5 else {"color": "dark-red" if i % 2 else "blue"}),
        }

    def find(self, condition):
        return numbers(self.index.query(FilterQuery(condition, ["number"], num_results=60, sort_by="number")))

    def test_filters(self):
        self.assertEqual([1, 3, 7], self.find((Tag("color") == "dark-red") & (Num("number") < 8)))
        self.assertEqual([0, 2, 5], self.find((Tag("color") != "dark-red") & (Num("number") <= 5) & (Num("number") != 4)))
        self.assertEqual([5, 23], self.find(Tag("color").is_missing() | (Text("text") == "medical doctor")))
        self.assertEqual([23], self.find(Text("text") % "%doktor%"))
        self.assertEqual([23], self.find(Text("text") % "*dica*"))
        self.assertEqual([9, 10, 11], self.find(Geo("place") == GeoRadius(10, 50, 100, "km")))
        self.assertEqual(30, self.index.query(CountQuery(Tag("color") == "blue")))

    def test_vectors(self):
        def nearest(field, **options):
            return numbers(self.index.query(VectorQuery(embedding(20.2), field, ["number"], num_results=3, **options)))

        blue = Tag("color") == "blue"
        self.assertEqual([20, 21, 19], nearest("graph", ef_runtime=50))
        self.assertEqual([20, 21, 19], nearest("svs", search_window_size=50))
        self.assertEqual([20, 21, 19], nearest("flat", dtype="float64"))
        self.assertEqual([20, 22, 18], nearest("graph", filter_expression=blue, hybrid_policy="ADHOC_BF"))
        self.assertEqual([20, 22, 18], nearest("graph", filter_expression=blue, hybrid_policy="BATCHES", batch_size=5))
        within = VectorRangeQuery(embedding(20.2), "graph", ["number"], distance_threshold=1 - math.cos(2 / 20), epsilon=0.05)
        found = self.index.query(within)
        self.assertEqual([20, 21, 19, 22], numbers(found))
        self.assertAlmostEqual(1 - math.cos(0.8 / 20), float(found[1]["vector_distance"]), places=6)

    def test_text_and_combined_scores(self):
        text = TextQuery("treating lung", "text", return_fields=["number"], stopwords=None)
        self.assertEqual([23], numbers(self.index.query(text)))
        hybrid = AggregateHybridQuery(
            "doctor", "text", embedding(20.2), "graph", num_results=6, return_fields=["number"], stopwords=None
        )
        self.assertEqual([23, 20, 21, 19, 22, 18], numbers(self.index.query(hybrid)))
        vectors = [
            Vector(vector=embedding(10), field_name="graph"),
            Vector(vector=embedding(20.4), field_name="flat", dtype="float64"),
        ]
        self.assertEqual([15, 16], numbers(self.index.query(MultiVectorQuery(vectors, ["number"], num_results=2))))

    def test_hybrid_queries(self):
        def fused(**options):
            query = HybridQuery(
                "doctor", "text", embedding(20.2), "graph", num_results=3, return_fields=["number"], stopwords=None, **options
            )
            return numbers(self.index.query(query))

        # RedisVL makes the words optional, so all documents but the first tie in the text ranking.
        self.assertEqual(23, fused()[0])
        self.assertEqual(23, fused(combination_method="RRF", yield_combined_score_as="fused")[0])
        self.assertEqual([23, 20, 21], fused(combination_method="LINEAR", vector_search_method="RANGE", range_radius=0.1))
        red = Tag("color") == "dark-red"
        self.assertEqual([23, 21, 19], fused(combination_method="LINEAR", vector_search_method="KNN", filter_expression=red))

    def test_management(self):
        self.assertEqual(60, self.index.info()["num_docs"])
        existing = SearchIndex.from_existing(self.index.name, redis_url=URL)
        self.assertEqual(self.index.schema.to_dict()["index"], existing.schema.to_dict()["index"])
        self.assertEqual(self.index.schema.field_names, existing.schema.field_names)
        self.assertEqual(self.index.schema.fields["flat"].attrs, existing.schema.fields["flat"].attrs)
        pages = existing.paginate(FilterQuery(return_fields=["number"]), page_size=7)
        self.assertEqual(list(range(60)), sorted(number for page in pages for number in numbers(page)))
        batch = existing.batch_query([FilterQuery(Num("number") == i, ["number"]) for i in range(3)])
        self.assertEqual([[0], [1], [2]], [numbers(each) for each in batch])
        self.assertEqual(60, existing.clear())
        self.assertEqual(0, existing.query(CountQuery()))


class JsonIndex(HashIndex):
    storage = "json"


class Extensions(unittest.TestCase):
    options = {"vectorizer": CustomVectorizer(embed), "redis_url": URL}

    def test_semantic_cache(self):
        cache = SemanticCache("cache", 0.01, 600, filterable_fields=[{"name": "user", "type": "tag"}], **self.options)
        self.addCleanup(cache.delete)
        cache.store("question 10", "ten", filters={"user": "ann"})
        cache.store("question 30", "thirty", filters={"user": "bob"})
        again = SemanticCache("cache", 0.01, filterable_fields=[{"name": "user", "type": "tag"}], **self.options)
        self.assertEqual(["ten"], [hit["response"] for hit in again.check("about 11")])
        self.assertEqual([], cache.check("about 20"))
        self.assertEqual([], cache.check("about 11", filter_expression=Tag("user") == "bob"))

    def test_semantic_router(self):
        routes = [
            Route(name="low", references=["at 1", "at 3"], distance_threshold=0.02),
            Route(name="high", references=["at 7", "at 40"], distance_threshold=0.02),
        ]
        router = SemanticRouter("router", routes, **self.options)
        self.addCleanup(router.delete)
        self.assertEqual(["low", "high", None], [router(f"at {i}").name for i in (2, 41, 20)])
        self.assertEqual(["high", "low"], [match.name for match in router.route_many("at 6", max_k=2)])

    def test_message_histories(self):
        plain = MessageHistory("history", redis_url=URL)
        semantic = SemanticMessageHistory("semantic-history", distance_threshold=0.01, **self.options)
        for history in plain, semantic:
            self.addCleanup(history.delete)
            for i in range(0, 50, 10):
                history.add_message({"role": "user", "content": f"topic {i}"})
            self.assertEqual(["topic 30", "topic 40"], history.get_recent(2, as_text=True))
        self.assertEqual(["topic 20"], semantic.get_relevant("about 21", as_text=True))
