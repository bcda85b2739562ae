# Short names for the commands in CONTRIBUTING.md. ARGS adds options, as in: make run ARGS='--port 7000'
.PHONY: build deps run create-configs run-cluster stop-cluster test fmt lint clean

build:
	mvn -DskipTests package $(ARGS)
# Modules need each other's jars, so fetching all libraries and the lint tools takes a build.
deps:
	mvn -DskipTests pre-integration-test $(ARGS)
run:
	ops/pontoon dev $(ARGS)
create-configs:
	ops/pontoon cluster start --configure-only $(ARGS)
run-cluster:
	ops/pontoon cluster start $(ARGS)
stop-cluster:
	ops/pontoon cluster stop $(ARGS)
test:
	mvn verify $(ARGS)
fmt:
	ops/format
lint:
	mvn -Pfull -DskipTests verify $(ARGS)
clean:
	mvn clean $(ARGS)
