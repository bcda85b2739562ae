# A Sidekiq worker for MirrorEndToEndTest. With GROW, each job adds two more, so the queue is never empty.
class Count
  include Sidekiq::Worker
  GROWS = ENV["GROW"] == "yes"

  def self.add(delay)
    perform_in(delay, Sidekiq.redis { |redis| redis.incr("sent:sidekiq") })
  end

  def perform(number)
    if GROWS
      [0, 1].each { |delay| Count.add(delay) }
      sleep 0.3
    end
    Sidekiq.redis { |redis| redis.hincrby("done:sidekiq", number, 1) }
  end
end

Sidekiq.configure_server do |config|
  config.redis = { network_timeout: 120 }
  config.options[:poll_interval_average] = 1
  config.on(:startup) { Count.add(0) if Count::GROWS }
end
