# Keeps 100 jobs in flight: each job enqueues the next one, and appends a byte to $DONE_FILE.
require "sidekiq"

class Chain
  include Sidekiq::Worker

  DONE = File.open(ENV.fetch("DONE_FILE"), "a").tap { |file| file.sync = true }

  def self.enqueue(number)
    set(queue: %w[high default low][number % 3]).perform_async(number)
  end

  def perform(number)
    Chain.enqueue(number + 1)
    DONE.write(".")
  end
end

Sidekiq.configure_server do |config|
  Sidekiq.logger.level = Logger::WARN
  config.on(:startup) { 100.times { |number| Chain.enqueue(number) } }
end
