# A Sidekiq server that enqueues a job for itself, and waits until it has run.
require "sidekiq"
require "timeout"

$stdout.sync = true
Redis.silence_deprecations = true if Redis.respond_to?(:silence_deprecations=)
FINISHED = Queue.new

class Echo
  include Sidekiq::Worker
  sidekiq_options queue: ENV.fetch("NAME")

  def perform(number)
    FINISHED << number
  end
end

Sidekiq.logger.level = Logger::WARN
Sidekiq.options[:queues] = [ENV.fetch("NAME")]
Sidekiq.on(:startup) do
  Thread.new do
    (0..).each do |number|
      Echo.perform_async(number)
      Timeout.timeout(10) { nil until FINISHED.pop == number }
      puts "ok"
    rescue => error
      puts "failed: #{error.message}"
    ensure
      sleep 0.2
    end
  end
end
puts "connecting"
